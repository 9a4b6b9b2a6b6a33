#!/usr/bin/env node
import {
  Admin,
  HttpTransport,
  readSecrets,
  realClock,
  replyWithout
} from "./chunk-GHKHN5DT.js";
import {
  EXIT_NOT_DONE,
  EXIT_USAGE,
  KeyValueClient,
  NotDone,
  UnknownOutcome,
  UsageError,
  areNear,
  exitCodeFor,
  hostOf,
  inLine,
  isLoopback,
  memberText,
  parseMember,
  parseMembers,
  say,
  warn
} from "./chunk-RCZDJZOC.js";
import {
  __name
} from "./chunk-X23RLUZU.js";

// part7/src/operation/main.ts
import { isUtf8 } from "node:buffer";
import { homedir } from "node:os";
import { basename, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { Command } from "commander";

// part7/src/operation/ask.ts
async function withClient({ server, timeout, ...files }, work) {
  const transport = new HttpTransport(readSecrets(files));
  const client = new KeyValueClient({
    servers: server,
    transport,
    clock: realClock,
    random: Math.random,
    timeoutMs: timeout * 1e3,
    onRedirect: tellRedirect()
  });
  try {
    return await work(client);
  } finally {
    await transport.close();
  }
}
__name(withClient, "withClient");
async function withAdmin({ server, timeout, ...files }, work) {
  const transport = new HttpTransport(readSecrets(files));
  const admin = new Admin({
    servers: server,
    transport,
    signal: AbortSignal.timeout(timeout * 1e3),
    onRedirect: tellRedirect(),
    onRetry: /* @__PURE__ */ __name((reason) => warn(`not yet: ${reason}`), "onRetry")
  });
  try {
    return await work(admin);
  } finally {
    await transport.close();
  }
}
__name(withAdmin, "withAdmin");
function tellRedirect() {
  let leader = "";
  return (from, to) => {
    if (to !== leader) warn(`${from} is not the leader; it redirects to ${to}`);
    leader = to;
  };
}
__name(tellRedirect, "tellRedirect");
async function askOne({ server: [server = ""], timeout, ...files }, method, path) {
  const transport = new HttpTransport(readSecrets(files));
  const signal = AbortSignal.timeout(timeout * 1e3);
  try {
    const response = await transport.request(server, { method, path }, signal);
    const text = await response.body.text();
    if (response.statusCode === 200) return text;
    throw new NotDone(`${server} answered ${response.statusCode}: ${text}`);
  } catch (error) {
    if (error instanceof NotDone) throw error;
    const { outcome, reason } = replyWithout(error, server, signal);
    throw outcome === "unknown" ? new UnknownOutcome(reason) : new NotDone(reason);
  } finally {
    await transport.close();
  }
}
__name(askOne, "askOne");
function parsed(text, { server: [server] }) {
  const isObject = text.startsWith("{");
  try {
    if (isObject) return JSON.parse(text);
  } catch {
  }
  throw new NotDone(`${server} does not answer as a server of this part does`);
}
__name(parsed, "parsed");
async function changesAt(options, key) {
  const text = await askOne(options, "GET", "/applied");
  const lines = text.split("\n").filter((line) => line !== "");
  const changes = lines.map((line) => parsed(line, options));
  return changes.filter((change2) => key === void 0 || change2.key === key);
}
__name(changesAt, "changesAt");
function lineOf(change2) {
  const { index, op, key } = change2;
  const value = "value" in change2 ? ` ${JSON.stringify(change2.value)}` : "";
  const condition = change2.if ? ` if ${JSON.stringify(change2.if)}` : "";
  return inLine(`${index} ${op} ${key}${value}${condition}`);
}
__name(lineOf, "lineOf");

// part7/src/operation/options.ts
import { InvalidArgumentError } from "commander";
var LOCAL_CLUSTER = "0=127.0.0.1:7000/8000,1=127.0.0.1:7001/8001,2=127.0.0.1:7002/8002";
var LOCAL_SERVERS = parseMembers(LOCAL_CLUSTER).map(
  ({ http }) => http
);
var LEAST_PATIENCE_MS = 100;
function wholeNumber(text) {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("It must be a whole number.");
}
__name(wholeNumber, "wholeNumber");
function addresses(text, before) {
  const [, address] = /^(?:https?:\/\/)?([^/]+:\d+)\/?$/.exec(text) ?? [];
  if (!address || !URL.canParse(`http://${address}`)) {
    throw new InvalidArgumentError("It must be HOST:PORT, such as 127.0.0.1:8000.");
  }
  return before === LOCAL_SERVERS ? [address] : [...before, address];
}
__name(addresses, "addresses");
function all(text, before) {
  return [...before, text];
}
__name(all, "all");
function seconds(text) {
  const value = Number(text);
  if (text !== "" && value > 0 && value <= 86400) return value;
  throw new InvalidArgumentError("It must be a number of seconds, up to a day.");
}
__name(seconds, "seconds");
function range(text) {
  const [, min, max] = /^(\d{1,6})-(\d{1,6})$/.exec(text) ?? [];
  if (!min || !max || Number(min) > Number(max)) {
    throw new InvalidArgumentError("It must be a range in ms, such as 150-300.");
  }
  if (Number(min) >= LEAST_PATIENCE_MS) return [Number(min), Number(max)];
  throw new InvalidArgumentError(
    `It must begin at ${LEAST_PATIENCE_MS} or more: leaders are heard every 50 ms.`
  );
}
__name(range, "range");

// part7/src/operation/main.ts
var PART = /part\d+(?!.*part\d)/.exec("/part7/src")?.[0] ?? "";
var COMMAND = basename(process.argv[1] ?? "", ".js") === "raft-tutorial" ? "raft-tutorial" : `./raft.sh ${PART}`;
var HELP = `
Examples:
  ${COMMAND} serve --id 0              one of three servers; 1 and 2 likewise
  ${COMMAND} put color blue
  ${COMMAND} get color --server 127.0.0.1:8001
  ${COMMAND} put color green --if-version 3
  ${COMMAND} serve --id 3 --address 127.0.0.1:7003/8003 --join 127.0.0.1:8000
  ${COMMAND} remove-server 0
  ${COMMAND} get color --tls-ca ca.pem --token-file token
  curl -L -X PUT -d blue http://127.0.0.1:8000/kv/color

An IPv6 address takes brackets: [::1]:8000.

Exit codes:
  0  done
  1  not done: it certainly was not carried out, the condition did not hold, or there is
     no such key
  2  the command line cannot be understood
  3  unknown: it may have been carried out, or may still be`;
var program = new Command(COMMAND).description("A key/value service on Raft: runs a server, or sends a request to one.").addHelpText("after", HELP).configureOutput({
  outputError: /* @__PURE__ */ __name((text, write) => {
    write(`${text.trim().replaceAll("\n", " ")} (${COMMAND} --help says more)
`);
  }, "outputError")
}).exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_USAGE));
knowing(placed("serve", "run a server until SIGTERM or Ctrl-C")).option(
  "--join <address>",
  "a server, as HOST:PORT, that is asked to add this one",
  addresses,
  []
).option("--timeout <s>", "how long a client waits for an answer", seconds, 5).option("--election-timeout <min-max>", "in ms (default: 150-300)", range).option("--allow-origin <origin>", "a page that may use it, http://HOST:PORT", all, []).option("--allow-host <host>", "an additional name by which clients call it", all, []).option("--listen <host>", "where to listen, if not at its own name, such as 0.0.0.0").option("--max-connections <n>", "the most clients at a time", wholeNumber, 1e4).option("--insecure", "allow addresses where others can read and change all", false).option(
  "--lease",
  "answer reads without asking a majority; use it on all servers or on none",
  false
).option("--print", "print each change that is applied", false).option("--json", "report in JSON, even in a terminal", false).action(serve);
change(
  "put <key> [value]",
  "set a key (at most 1,024 bytes); a missing value is read from standard input"
).action(async (key, value, options) => {
  const text = value ?? await readInput();
  await changing(options, key, (client, how2) => client.put(key, text, how2));
});
change("append <key> [value]", "append a value to the value of a key").action(
  async (key, value, options) => {
    const text = value ?? await readInput();
    await changing(options, key, (client, how2) => client.append(key, text, how2));
  }
);
change("delete <key>", "remove a key").action(async (key, options) => {
  await changing(options, key, (client, how2) => client.delete(key, how2));
});
read("get <key>", "print the value of a key").option("--raw", "print only the bytes of the value, without a newline", false).action(async (key, options) => {
  const found = await withClient(options, (client) => client.get(key, how(options)));
  if (!found) return notDone(`there is no key ${key}`);
  if (options.raw) process.stdout.write(found.value);
  else say(options.json ? JSON.stringify({ key, ...found }) : found.value);
});
read("list [prefix]", "print all keys with this prefix, and their values").option("--limit <n>", "the most keys to print", wholeNumber).action(async (prefix = "", options) => {
  const { limit } = options;
  const asked = { ...how(options), ...limit !== void 0 && { limit } };
  const pairs = await withClient(options, (client) => client.list(prefix, asked));
  for (const pair of pairs) {
    const line = `${inLine(pair.key)}	${inLine(pair.value)}`;
    say(options.json ? JSON.stringify(pair) : line);
  }
});
function how({ stale, follower }) {
  if (stale && follower) throw new UsageError("use --stale or --follower, not both");
  return { consistency: stale ? "stale" : follower ? "follower" : "linearizable" };
}
__name(how, "how");
ask(
  "count [key]",
  "print how many changes this server has applied, to one key or to all"
).action(async (key, options) => {
  const changes = await changesAt(options, key);
  say(options.json ? JSON.stringify({ count: changes.length }) : `${changes.length}`);
});
ask("print [key]", "print the changes that this server has applied, in order").action(
  async (key, options) => {
    for (const change2 of await changesAt(options, key)) {
      say(options.json ? JSON.stringify(change2) : lineOf(change2));
    }
  }
);
ask("status", "print what a server knows about itself and the others").action(
  async (options) => {
    const status = parsed(await askOne(options, "GET", "/status"), options);
    say(JSON.stringify(status, null, options.json ? void 0 : 2));
  }
);
ask("members", "print the members of the cluster").action(async (options) => {
  const view = await withAdmin(options, (admin) => admin.members());
  sayMembers(view, options);
});
changeMembers("add-server <server>", "add a server: ID=HOST:RAFTPORT/HTTPPORT").action(
  async (text, options) => {
    const member = parseMember(text);
    const view = await withAdmin(options, (admin) => admin.add(member));
    sayMembers(view, options);
  }
);
changeMembers("remove-server <id>", "remove a server for good").action(
  async (text, options) => {
    const id = serverId(text);
    const view = await withAdmin(options, (admin) => admin.remove(id));
    sayMembers(view, options);
  }
);
changeMembers("transfer", "make another server the leader").option("--to <id>", "the server that is to lead", wholeNumber).action(async (options) => {
  const { to = null } = options;
  const view = await withAdmin(options, (admin) => admin.transfer(to));
  say(options.json ? JSON.stringify(view) : `server ${view.leader} leads`);
});
function sayMembers(view, { json }) {
  const { members, learner, leader } = view;
  const lines = members.map((member) => {
    return `${memberText(member)}${member.id === leader ? " leads" : ""}`;
  });
  if (learner) lines.push(`${memberText(learner)} learns`);
  say(json ? JSON.stringify(view) : lines.join("\n"));
}
__name(sayMembers, "sayMembers");
ask("snapshot", "replace the log of a server, as far as applied, by a snapshot").action(
  async (options) => {
    const answer = await askOne(options, "POST", "/snapshot");
    const { lastIncludedIndex } = parsed(answer, options);
    const text = `${options.server[0]} has a snapshot up to entry ${lastIncludedIndex}`;
    say(options.json ? answer : text);
  }
);
ask("backup <file>", "write all data of the cluster to a file", 60).action(
  async (file, { server: [server = ""], timeout, json, ...files }) => {
    const { backUp } = await import("./backup-AVJMRTB2.js");
    const transport = new HttpTransport(readSecrets(files));
    const signal = AbortSignal.timeout(timeout * 1e3);
    const lastIndex = await backUp(file, server, transport, signal).finally(
      () => transport.close()
    );
    const text = `${file} has all up to entry ${lastIndex}`;
    say(json ? JSON.stringify({ file, lastIndex }) : text);
  }
);
placed(
  "restore [file]",
  "make this server a new cluster, from a backup or from its own data"
).option("--json", "print JSON", false).action(async (file, options, command) => {
  const { id, data } = options;
  const listed = ownIn(options);
  const isSaid = options.address !== void 0 || command.getOptionValueSource("cluster") !== "default";
  if (!listed && (isSaid || !data))
    throw new UsageError(`the cluster has no server ${id}; give its --address`);
  const { restore } = await import("./backup-AVJMRTB2.js");
  const folder = data ?? defaultFolder(listed);
  const said = isSaid ? listed : void 0;
  const restored = restore({ id, said, listed }, folder, file ?? null);
  const { cluster, lastIndex } = restored;
  say(
    options.json ? JSON.stringify(restored) : `server ${id} is a cluster of its own, ${cluster}, with all up to entry ${lastIndex}; servers of an earlier cluster join it with empty folders only`
  );
});
ask("block", "cut a server off from its peers").action(async (options) => {
  const answer = await askOne(options, "POST", "/block");
  say(options.json ? answer : `${options.server[0]} is cut off from its peers`);
});
ask("unblock", "connect it to its peers again").action(async (options) => {
  const answer = await askOne(options, "POST", "/unblock");
  say(options.json ? answer : `${options.server[0]} is let back to its peers`);
});
function placed(usage, description) {
  return program.command(usage).description(description).requiredOption("--id <n>", "the id of the server", wholeNumber).option(
    "--cluster <list>",
    "the first members: ID=HOST:RAFTPORT/HTTPPORT,\u2026",
    LOCAL_CLUSTER
  ).option("--address <address>", "where it listens, as HOST:RAFTPORT/HTTPPORT").option(
    "--data <folder>",
    `its folder (default: ~/.raft-tutorial/${PART}/HOST_PORT)`
  );
}
__name(placed, "placed");
function ask(usage, description, patienceS = 5) {
  return knowing(program.command(usage)).description(description).option(
    "--server <address>",
    "any server of the cluster, as HOST:PORT; can be repeated",
    addresses,
    LOCAL_SERVERS
  ).option("--timeout <s>", "how long to try", seconds, patienceS).option("--json", "print JSON", false);
}
__name(ask, "ask");
function knowing(verb) {
  return verb.option("--tls-ca <file>", "use TLS, and trust certificates of this CA").option("--tls-cert <file>", "the certificate to show to others").option("--tls-key <file>", "the private key of that certificate").option("--token-file <file>", "tokens that clients can send instead");
}
__name(knowing, "knowing");
function changeMembers(usage, description) {
  return ask(usage, description, 60);
}
__name(changeMembers, "changeMembers");
function read(usage, description) {
  return ask(usage, description).option("--stale", "read from this server only; the result may be old", false).option("--follower", "read from this server, after it has asked the leader", false);
}
__name(read, "read");
function change(usage, description) {
  return ask(usage, description).option("--if-version <n>", "only if this is the key\u2019s version", wholeNumber).option("--if-absent", "only if there is no such key");
}
__name(change, "change");
async function changing(options, key, work) {
  const { ifVersion, ifAbsent } = options;
  if (ifVersion !== void 0 && ifAbsent) {
    throw new UsageError("use --if-version or --if-absent, not both");
  }
  const condition = ifVersion !== void 0 ? { version: ifVersion } : ifAbsent ? { absent: true } : null;
  const how2 = condition ? { if: condition } : {};
  const changed = await withClient(options, (client) => work(client, how2));
  if (options.json) say(JSON.stringify({ key, ...changed }));
  const { held, version, previous } = changed;
  if (!held) {
    const is = version === null ? "there is no such key" : `its version is ${version}`;
    return notDone(`the condition does not hold: ${is}`);
  }
  if (version === null) return notDone(`there is no key ${key}`);
  if (!options.json) {
    const before = previous === null ? "nothing" : JSON.stringify(previous);
    say(`version ${version}, before: ${before}`);
  }
}
__name(changing, "changing");
async function serve(options, command) {
  const isSaid = command.getOptionValueSource("cluster") !== "default";
  const { id, join: servers } = options;
  const cluster = parseMembers(options.cluster);
  const listed = cluster.find((member) => member.id === id);
  const own = ownIn(options);
  const members = listed && servers.length === 0 ? cluster : [];
  if (!own && !options.data) {
    throw new UsageError(
      `the cluster has no server ${id}; give its --address, and with --join a server that is to add it`
    );
  }
  const all2 = own ? [...members, own] : members;
  const { listen } = options;
  const isNear = areNear(all2) && servers.every((address) => isLoopback(hostOf(address))) && (listen === void 0 || isLoopback(listen));
  const hasTls = readSecrets(options) !== null;
  if (!isNear && !options.insecure && !hasTls) {
    throw new UsageError(
      "not all servers are on loopback, and what they say to each other and to clients can be read and changed on its way; --tls-cert, --tls-key and --tls-ca prevent that, and --insecure says that it may be"
    );
  }
  const folder = options.data ?? defaultFolder(own);
  const { electionTimeout } = options;
  const { runServer } = await import("./process-JHHBHSDZ.js");
  const server = {
    id,
    members,
    ...isSaid && { said: cluster },
    ...options.address && own && { own },
    ...listed && { listed },
    join: servers,
    insecure: options.insecure,
    ...hasTls && { tls: options },
    folder,
    timeoutMs: options.timeout * 1e3,
    allowOrigins: options.allowOrigin,
    allowHosts: options.allowHost,
    maxConnections: options.maxConnections,
    ...listen !== void 0 && { listen },
    lease: options.lease,
    ...electionTimeout && { timing: { electionTimeout } },
    ...options.print && { onApply: /* @__PURE__ */ __name((change2) => say(lineOf(change2)), "onApply") }
  };
  await runServer(server, options.json);
}
__name(serve, "serve");
function ownIn({ id, cluster, address }) {
  if (address) return parseMember(`${id}=${address}`);
  return parseMembers(cluster).find((member) => member.id === id);
}
__name(ownIn, "ownIn");
function defaultFolder({ raft }) {
  return join(homedir(), ".raft-tutorial", PART, raft.replace(/[:[\]]+/g, "_"));
}
__name(defaultFolder, "defaultFolder");
function serverId(text) {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new UsageError(`${text} is not the id of a server, such as 3`);
}
__name(serverId, "serverId");
async function readInput() {
  const bytes = await buffer(process.stdin);
  if (isUtf8(bytes)) return bytes.toString();
  throw new UsageError("the value read is not valid UTF-8 text");
}
__name(readInput, "readInput");
function notDone(reason) {
  warn(`not done: ${reason}`);
  process.exitCode = EXIT_NOT_DONE;
}
__name(notDone, "notDone");
process.stdout.on("error", () => process.exit());
try {
  await program.parseAsync();
} catch (error) {
  process.exit(exitCodeFor(error));
}
