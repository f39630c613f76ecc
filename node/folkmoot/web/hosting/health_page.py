"""The health check endpoint of a server that hosts councils, for uptime monitors."""

from collections.abc import Callable, Sequence
from typing import Any

from litestar import MediaType, Response, get


def build_health_route(find_problems: Callable[[], Sequence[str]]) -> Any:
    """Return the route at which an uptime monitor reads whether the server needs its administrator.

    find_problems: returns the server's problems in sentences, the most urgent first.
    """

    @get("/health", sync_to_thread=False)
    def show_health() -> Response[str]:
        """Answer 200 if everything is fine, and otherwise 503 with the most urgent problem."""
        problems = find_problems()
        text, status = (problems[0], 503) if problems else ("Everything is fine.", 200)
        return Response(f"{text}\n", status_code=status, media_type=MediaType.TEXT)

    return show_health
