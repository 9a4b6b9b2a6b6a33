/** Display names for coverage goals, whose own names are fixed keys in JSON reports. */
const COVERAGE_LABELS: Readonly<Record<string, string>> = {
  'power is lost between two writes': 'crash between two writes',
  'power is lost when a snapshot is durable, before the log that follows on it':
    'crash after a snapshot is durable, before the log is updated',
  'power is lost when a snapshot has its name, before what it stands for is removed':
    'crash after a snapshot is renamed, before old files are deleted',
  'an answer comes after who asked has crashed':
    'reply arrives after the caller has crashed',
  'a split vote': 'split vote',
  'a candidate yields to the leader of its term':
    'candidate steps down for a leader of the same term',
  'a leader is deposed that has uncommitted entries':
    'leader is deposed with uncommitted entries',
  'entries of several terms give way to a leader’s':
    'entries from several terms are overwritten',
  'an entry of an older term is committed along: figure 8':
    'entry from an earlier term is committed indirectly (Figure 8)',
  'entries are applied while a snapshot arrives':
    'entries are applied while receiving a snapshot',
  'a snapshot is taken while another arrives':
    'snapshot is taken while receiving another',
  'a leader is deposed that sends a snapshot':
    'leader is deposed while sending a snapshot',
  'a file has a torn tail': 'torn write at the end of the log',
  'a server becomes a member': 'member is added',
  'a member is removed': 'member is removed',
  'a configuration is undone, since it is overwritten':
    'configuration entry is overwritten and rolled back',
  'a leader goes on with a change of an earlier one':
    'new leader inherits a pending membership change',
  'a leader that was removed steps down': 'removed leader steps down',
  'a server stands for election that its own log has removed':
    'server campaigns although its own log removes it',
  'a snapshot brings a configuration': 'configuration is restored from a snapshot',
  'a learner gets a snapshot': 'learner receives a snapshot',
  'a learner is given up, or its leader deposed':
    'learner is abandoned, or its leader is deposed',
  'a leader hands over, and another leads': 'leadership transfer completes',
}

export function coverageLabel(name: string): string {
  return COVERAGE_LABELS[name] ?? name
}
