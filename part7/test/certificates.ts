/** Test certificate authorities, which write their certificates to a directory. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generate } from 'selfsigned'
import type { TlsFiles } from '../src/operation/tls.ts'

type KeyType = 'ec' | 'rsa'

interface Made {
  readonly folder: string
  readonly name: string
  readonly text: string
  readonly key: string
  readonly keyType: KeyType
}

export class Authority {
  /** The path of the CA certificate. `text` is its PEM content. */
  readonly file: string
  readonly text: string
  private readonly folder: string
  private readonly key: string
  private readonly keyType: KeyType

  /** @param keyType used for the CA's key and for the keys that it issues. */
  static async create(
    folder: string,
    name: string,
    keyType: KeyType = 'ec',
  ): Promise<Authority> {
    const pair = await generate([{ name: 'commonName', value: name }], {
      keyType,
      algorithm: 'sha256',
      extensions: [{ name: 'basicConstraints', cA: true, critical: true }],
    })
    return new Authority({ folder, name, keyType, text: pair.cert, key: pair.private })
  }

  private constructor({ folder, name, text, key, keyType }: Made) {
    this.folder = folder
    this.file = join(folder, `${name}.pem`)
    this.text = text
    this.key = key
    this.keyType = keyType
    writeFileSync(this.file, text)
  }

  /** Issues a certificate for `name` and 127.0.0.1, as FILE.pem and FILE.key. */
  async certify(
    name: string,
    file = name,
    until = new Date(Date.now() + 86_400_000),
    keySize?: number,
  ): Promise<Required<Omit<TlsFiles, 'tokenFile'>>> {
    const altNames = [
      { type: 2, value: name },
      { type: 7, ip: '127.0.0.1' },
    ] as const
    const pair = await generate([{ name: 'commonName', value: name }], {
      keyType: this.keyType,
      algorithm: 'sha256',
      ...(keySize && { keySize }),
      ca: { key: this.key, cert: this.text },
      extensions: [{ name: 'subjectAltName', altNames: [...altNames] }],
      notBeforeDate: new Date(until.getTime() - 172_800_000),
      notAfterDate: until,
    })
    const files = {
      tlsCert: join(this.folder, `${file}.pem`),
      tlsKey: join(this.folder, `${file}.key`),
    }
    writeFileSync(files.tlsCert, pair.cert)
    writeFileSync(files.tlsKey, pair.private)
    return { ...files, tlsCa: this.file }
  }
}
