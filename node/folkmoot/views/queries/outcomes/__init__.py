"""How a text, a vote or a motion stands. Every page, command and report asks `question_outcomes.py`."""
