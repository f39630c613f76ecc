"""Print the result of an election to a post."""

from folkmoot.cli.terminal.formatting import clean_text, print_lines
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.support.manual import locate_pages
from folkmoot.views.messages.federation.post_holders import describe_post_result
from folkmoot.views.schemas.posts import PostResult


def show_post_result(result: PostResult) -> None:
    """Print what an election did to its post, and where the winners find their next steps."""
    print_lines(f"  {clean_text(describe_post_result(result, terminal_language()))}")
    if result.is_held:
        print_lines(locate_pages("  For a treasurer, the next steps are in docs/guides/federation-accounts.md."))
