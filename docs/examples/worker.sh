#!/bin/sh
# A worker that shares a service, a lock and an election with the workers in other languages.
# It uses etcd's JSON gateway, curl and jq.
# Usage: sh worker.sh [URL]
set -eu
url=${1:-http://127.0.0.1:7403}

# call METHOD JSON prints the response, and fails on an error status.
call() {
  curl --silent --show-error --fail --noproxy '*' --data "$2" "$url/v3/$1"
}

encode() {
  jq --null-input --arg text "$1" '$text | @base64'
}

# put_fenced ENTRY TOKEN KEY VALUE writes a key only while the queue entry created at revision TOKEN exists.
put_fenced() {
  call kv/txn "{
    \"compare\": [{\"key\": $1, \"target\": \"CREATE\", \"result\": \"EQUAL\", \"create_revision\": $2}],
    \"success\": [{\"request_put\": {\"key\": $(encode "$3"), \"value\": $(encode "$4")}}]
  }" | jq --exit-status .succeeded >/dev/null || { echo "the lock was lost" >&2; exit 1; }
}

# A script that runs for longer than the TTL must call lease/keepalive.
granted=$(call lease/grant '{"TTL": 300}')
lease=$(echo "$granted" | jq .ID)
# Revoking the lease removes the registration and releases any lock.
trap 'call lease/revoke "{\"ID\": $lease}" >/dev/null' EXIT
trap 'exit 130' INT TERM

# Discovery: the registration lasts as long as the lease.
own=$(encode '{"address": "127.0.0.1:9004", "weight": 1}')
call kv/put "{\"key\": $(encode /services/workers/curl), \"value\": $own, \"lease\": $lease}" >/dev/null
# "0" is the character after "/", so this range is everything below the directory.
call kv/range "{\"key\": $(encode /services/workers/), \"range_end\": $(encode /services/workers0)}" |
  jq --raw-output '.kvs[] | (.value | @base64d | fromjson) as $instance | select(($instance.status // "up") == "up")
    | "found \(.key | @base64d | split("/") | last) at \($instance.address)"'

# A fenced lock: the cluster rejects the write if the lock was lost.
for _ in 1 2 3 4 5; do
  locked=$(call lock/lock "{\"name\": $(encode /locks/counter), \"lease\": $lease}")
  entry=$(echo "$locked" | jq .key)
  token=$(call kv/range "{\"key\": $entry}" | jq --exit-status --raw-output '.kvs[0].create_revision')
  counter=$(call kv/range "{\"key\": $(encode /counter)}")
  count=$(echo "$counter" | jq 'if .kvs then (.kvs[0].value | @base64d | tonumber) + 1 else 1 end')
  put_fenced "$entry" "$token" /counter "$count"
  echo "counted $count with token $token"
  call lock/unlock "{\"key\": $entry}" >/dev/null
done

# An election: a lock whose value is the name of the leader.
elected=$(call election/campaign "{\"name\": $(encode /elections/scheduler), \"lease\": $lease, \"value\": $(encode curl)}")
token=$(echo "$elected" | jq --raw-output .leader.rev)
put_fenced "$(echo "$elected" | jq .leader.key)" "$token" /schedule "made by curl"
echo "led with token $token"
call election/resign "$(echo "$elected" | jq '{leader}')" >/dev/null
