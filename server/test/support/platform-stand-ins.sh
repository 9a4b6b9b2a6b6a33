# Bash stand-ins for the commands in deploy/README.md. The directory state/N is the volume
# of server N. Each call is logged to the file `calls`, and call number $FAIL_AT fails.

call() {
  local line="$*" count
  echo "${line//$'\n'/ }" >>calls
  read count <count
  echo $((count += 1)) >count
  [ $count != "$FAIL_AT" ]
}

# Server 0 needs two polls to load its data. With $SERVER_EXITS, it never gets that far.
poll() {
  [ -z "$SERVER_EXITS" ] || return 1
  [ -e loading ] || { : >loading; return 1; }
  echo ready >>calls
}

fake_restore() { mkdir -p "$1" && [ ! -e "$1/raft.log" ] && echo restored >"$1/raft.log"; }
start_others() { echo 'start others' >>calls; }
sleep() { [ $((naps += 1)) -lt 5 ] || { echo 'waits forever' >>calls; exit 1; }; }
curl() { poll; }

node() {
  call node "$@" || return
  for last; do :; done
  fake_restore "$last"
}

systemctl() {
  case "$*" in is-active*) [ -z "$SERVER_EXITS" ]; return ;; esac
  call systemctl "$@" || return
  case "$*" in start*@[12] | enable*@[12]) start_others ;; esac
}

docker() {
  call docker "$@" || return
  case "$*" in
    *'tar server-'*) echo "$(<"state/${7#server-}/raft.log")" ;;
    'volume rm'*) for name; do case $name in *_data-?) rm -rf "state/${name##*-}" ;; esac; done ;;
    *'server-0 restore'*) fake_restore state/0 ;;
    *'--wait server-0') poll || poll ;;
    'compose up --detach') start_others ;;
  esac
}

kubectl() {
  call kubectl "$@" || return
  case "$*" in
    'get pvc'*) [ ! -d "state/${3##*-}" ] || echo "${3##*-}" ;;
    'patch pv'*'"Retain"'*) : >"state/$3/retained" ;;
    *restore*'--data /data') fake_restore state/0 ;;
    exec*' /data '*) shift 3; "${@/\/data/state/0}" ;;
    delete*) for name; do case $name in pvc/*) delete_claim "${name##*-}" ;; esac; done ;;
    rollout*) poll || poll ;;
    *'--replicas 3') start_others ;;
  esac
}

delete_claim() {
  [ ! -e "state/$1/retained" ] || mv "state/$1" "$(mktemp -d released-XXXXXX)"
  rm -rf "state/$1"
}
