"""A delegate's app. `python delegate.py KEY` lists the open votes, and `python delegate.py KEY BALLOT CHOICE` votes."""

import sys
from datetime import UTC, datetime

from folkmoot import BallotAnswer, BallotLine, Program, VoiceAnswer

app = Program(sys.argv[1])  # from: moot device program App --may everything -c Valley
for voice in app.get("/voices", list[VoiceAnswer]):
    if voice.seat == app.me.membership and voice.state == "speaks":
        until = datetime.fromtimestamp(voice.until / 1000, UTC).date()
        print(f"{voice.name} represents {voice.council_name} until {until}.")

for line in app.get("/ballots", list[BallotLine]):
    if line.state in ("waiting", "open"):
        ballot = app.get(f"/ballots/{line.ballot}", BallotAnswer)
        for seat in (row.seat for row in ballot.votes if row.seat and row.voter.membership == app.me.membership):
            print(f"{ballot.ballot} {ballot.title}\n  Answer: {ballot.question.how}")
            print(f"  Instruction: {seat.says or seat.may or 'none'}")

if len(sys.argv) == 4:
    app.wait_for(app.vote(sys.argv[2], sys.argv[3]))  # "yes", "Oak, Ash", "Oak > Ash" or "Oak=5, Ash=2"
    print("The tellers have your vote. An instruction of your council overrides it.")
