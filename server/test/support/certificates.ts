/** Test certificate authorities, which write their certificates to a directory. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generate } from 'selfsigned'
import type { TlsFiles } from '../../src/tls.ts'

type KeyType = 'ec' | 'rsa'

interface AuthorityFields {
  readonly folder: string
  readonly name: string
  readonly text: string
  readonly key: string
  readonly keyType: KeyType
  readonly chain: string
}

interface IssueOptions {
  readonly expiresAt?: Date
  readonly keySize?: number
  /** Limits its extendedKeyUsage. */
  readonly only?: 'serverAuth' | 'clientAuth'
}

export class CertificateAuthority {
  /** The path of the CA certificate. `text` is its PEM content. */
  readonly file: string
  readonly text: string
  private readonly directory: string
  private readonly key: string
  private readonly keyType: KeyType
  /** The intermediate certificates that follow each one that it issues. */
  private readonly chain: string

  /**
   * @param keyType used for the CA's key and for the keys that it issues.
   * @param parent makes it an intermediate CA.
   */
  static async create(
    directory: string,
    name: string,
    keyType: KeyType = 'ec',
    parent?: CertificateAuthority,
  ): Promise<CertificateAuthority> {
    const pair = await generate([{ name: 'commonName', value: name }], {
      keyType,
      algorithm: 'sha256',
      ...(parent && { ca: { key: parent.key, cert: parent.text } }),
      extensions: [{ name: 'basicConstraints', cA: true, critical: true }],
    })
    return new CertificateAuthority({
      folder: directory,
      name,
      keyType,
      text: pair.cert,
      key: pair.private,
      chain: parent ? `\n${pair.cert}${parent.chain}` : '',
    })
  }

  private constructor(fields: AuthorityFields) {
    const { folder: directory, name, text, key, keyType, chain } = fields
    this.directory = directory
    this.file = join(directory, `${name}.pem`)
    this.text = text
    this.key = key
    this.keyType = keyType
    this.chain = chain
    writeFileSync(this.file, text)
  }

  /** Issues a certificate for `name` and 127.0.0.1, as FILE.pem and FILE.key. */
  async issue(
    name: string,
    file = name,
    { expiresAt = new Date(Date.now() + 86_400_000), keySize, only }: IssueOptions = {},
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
      extensions: [
        { name: 'subjectAltName', altNames: [...altNames] },
        ...(only ? [{ name: 'extKeyUsage', [only]: true } as const] : []),
      ],
      notBeforeDate: new Date(expiresAt.getTime() - 172_800_000),
      notAfterDate: expiresAt,
    })
    const files = {
      tlsCert: join(this.directory, `${file}.pem`),
      tlsKey: join(this.directory, `${file}.key`),
    }
    writeFileSync(files.tlsCert, pair.cert + this.chain)
    writeFileSync(files.tlsKey, pair.private)
    return { ...files, tlsCa: this.file }
  }
}
