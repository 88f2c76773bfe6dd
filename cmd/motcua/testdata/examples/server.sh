# The examples that run until they are stopped.

# await COMMAND repeats a command until it succeeds. It fails if the last background job ends first, or after five minutes.
await() {
  local deadline=$((SECONDS + 300))
  until "$@"; do
    kill -0 $!
    [ $SECONDS -lt $deadline ] || { echo "timed out waiting for: $*" >&2; exit 1; }
    sleep 0.2
  done
}
answers() { curl -fs -o /dev/null http://localhost:8080/api/v1/openapi.json; }
has_checkpoint() { [ -n "$(find checkpoints -type f)" ]; }

# stop JOB ends a job, and returns its status.
stop() {
  kill "$1"
  wait "$1"
}

motcua migrate
motcua district load phuong-hoan-kiem
echo 'allow-origin: https://portal.example' >motcua.yaml
motcua serve --config motcua.yaml &
await answers
stop $!

motcua serve &
server=$!
await answers
mkdir checkpoints
motcua audit witness --checkpoints checkpoints --from http://localhost:8080 &
await has_checkpoint
stop $!
stop $server

unset MOTCUA_DB
motcua serve --demo &
await answers
stop $!

motcua procedure new permit
motcua serve --demo permit.yaml &
await answers
stop $!
