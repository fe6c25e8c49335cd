# shellcheck shell=sh
# sh add_switch.sh URL FOLDER: adds a switch, and lists all switches. FOLDER has the client's certificate.
set -eu
url=$1 folder=$2

call() {
  curl --silent --show-error --fail-with-body --max-time 60 --cacert "$folder/ca.pem" --cert "$folder/certificate.pem" \
    --key "$folder/key.pem" --data "$2" "$url/v1/Northbound/$1"
}

call Commit '{"operations": [{"put": {"row": {"@type": "type.googleapis.com/heddle.v1.LogicalSwitch", "name": "from-curl"}}}]}'
call List '{"kind": "LogicalSwitch"}'
