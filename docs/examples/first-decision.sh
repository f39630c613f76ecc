#!/bin/sh
# Make the README's first decision without a terminal, with the `moot` on the path.
# The council lives in a temporary folder. At the end, its node is stopped and the folder is deleted.
set -eu

if ! command -v moot >/dev/null; then
  echo "There is no moot on the path. In your clone, type: make install && . .venv/bin/activate" >&2
  exit 1
fi

trial=$(mktemp -d)
export MOOT_HOME="$trial/home"
export MOOT_PASSPHRASE_FILE="$trial/passphrase.txt"
unset MOOT_COUNCIL

clean_up() {
  # The usual output advises starting the node again, which does not apply here.
  if [ -e "$MOOT_HOME/run.json" ] && ! output=$(moot node stop 2>&1); then
    echo "The node in $MOOT_HOME was not stopped. $output" >&2
    exit 1
  fi
  rm -r "$trial"
}
trap clean_up EXIT
trap 'exit 130' HUP INT TERM

echo "only a trial" >"$MOOT_PASSPHRASE_FILE"

# Stay on this computer, and leave the usual ports to your real node.
mkdir -m 700 "$MOOT_HOME"
cat >"$MOOT_HOME/settings.toml" <<END
listen = ["/ip4/127.0.0.1/tcp/0"]
api_port = 0
hall_port = 0
mdns = false
END

# Ask no questions, even at a terminal.
exec </dev/null

moot council found --name "Mill Street" ana ben
moot propose "A bench" --text "Let's build one." --as ben
# In a script, `moot vote` only casts votes. `moot assent` agrees to a proposal.
moot assent "A bench" --as ben
moot assent "A bench" --as ana --wait
moot show "A bench"
moot verify
