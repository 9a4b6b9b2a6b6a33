// `node raft` is ./raft.sh for any shell, including cmd.exe and PowerShell.
import './scripts/raft.cjs'
