"""Say who holds a federation's post, and what an election did to it."""

from collections.abc import Iterable

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.schemas.posts import PostAnswer, PostHolder, PostResult


def format_holders(holders: Iterable[PostHolder], language: Language) -> str:
    """List people with their communes, such as `Gita (Barn) and Ben (Mill, which has left)`."""
    return language.format_list([_format_holder(one, language) for one in holders])


def _format_holder(holder: PostHolder, language: Language) -> str:
    from folkmoot.formats.parsing.post_marks import format_candidate  # Commands load this module when they start.

    if holder.has_left:
        return language.gettext("%(name)s (%(commune)s, which has left)", name=holder.name, commune=holder.commune_name)
    return format_candidate(holder.name, holder.commune_name)


def format_post_name(post: PostAnswer, language: Language) -> str:
    """Name a post with its federation, such as `Chair in Valley`, so that it is not taken for an office."""
    return language.gettext("%(post)s in %(council)s", post=post.post, council=post.council_name)


def format_post(post: PostAnswer, language: Language) -> str:
    """Return a line such as `Chair in Valley: Gita (Barn)`."""
    holders = format_holders(post.holders, language)
    return language.gettext("%(name)s: %(words)s", name=format_post_name(post, language), words=holders)


def describe_post_rights(language: Language) -> str:
    """Say what a post lacks, compared with an office."""
    return language.gettext("A post gives no rights in Folkmoot.")


def describe_post_result(result: PostResult, language: Language) -> str:
    """Say what an election did to its post, and whether that still stands."""
    if result.state == "unchanged":
        return language.gettext("This election did not change who holds the post “%(post)s”.", post=result.post)
    if result.winners:
        people = format_holders(result.winners, language)
        outcome = language.gettext("Elected to the post “%(post)s”: %(people)s.", post=result.post, people=people)
    else:
        outcome = language.gettext("This election left the post “%(post)s” empty.", post=result.post)
    if result.state == "replaced":
        return " ".join([outcome, language.gettext("A later election has replaced this result.")])
    return " ".join([outcome, describe_post_rights(language)]) if result.winners else outcome
