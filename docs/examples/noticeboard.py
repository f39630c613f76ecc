"""Ask you the questions that are open, and then announce each decision."""

from folkmoot import Program, Refused

bot = Program("Noticeboard.key", wait=True)

for question in bot.questions(wait=False):
    print(f"{question.asker} asks: {question.title}", question.text or "", *question.details, sep="\n")
    if choice := input(f"{question.how} (Enter skips): "):
        try:
            bot.answer(question, choice)
        except Refused as refused:
            print(refused)

for decision in bot.decisions(cursor_file="noticeboard.cursor"):
    news = "Update" if decision.changed else "Decided"
    print(f"{news}: {decision.title} {decision.sentence} {decision.counts}", flush=True)
