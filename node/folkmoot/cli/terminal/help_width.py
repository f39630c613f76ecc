"""Fit a help page to a terminal. click's own wrapping would break commands, and options at their hyphens."""

import re
from collections.abc import Callable

import click

from folkmoot.support.text_width import terminal_width, wrap_text

_UNLIMITED = 100_000


def fit_help(ctx: click.Context, format_page: Callable[[click.Context], str]) -> str:
    """Return the page that `format_page` lays out, with each description wrapped within its column."""
    width = min(terminal_width(), ctx.max_content_width or _UNLIMITED)
    ctx.terminal_width = _UNLIMITED
    try:
        page = format_page(ctx)
    finally:
        ctx.terminal_width = None
    lines = []
    for line in page.split("\n"):
        if line.startswith("Usage: "):
            lines.append(ctx.get_usage())
            continue
        term = re.match(r" +\S.{0,30}?  +| +", line)
        lines += wrap_text(line, width, " " * (term.end() if term else 0))
    return "\n".join(lines)
