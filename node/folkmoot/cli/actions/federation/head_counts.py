"""Print who stands behind a federation's result."""

from folkmoot.cli.terminal.formatting import clean_text, one_line, print_lines
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.views.messages.federation.head_counts import list_figure_notes, list_row_lines
from folkmoot.views.schemas.head_counts import HeadCounts


def show_head_rows(heads: HeadCounts) -> None:
    """Print a line for each member council, with those of its own councils indented below it."""
    for depth, name, words in list_row_lines(heads.councils, terminal_language()):
        print_lines(f"  {'  ' * depth}{one_line(name, 80)}: {clean_text(words)}")
    print_lines(f"  {note}" for note in list_figure_notes(heads.councils, terminal_language()))
