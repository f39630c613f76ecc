"""API routes for reviews: texts that wait because another council reviews them, and its questions about them."""

from litestar import get
from litestar.params import FromPath

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.views.queries.federation import reviews
from folkmoot.views.schemas.reviews import ReviewAnswer


@get("/v1/councils/{council:str}/reviews", sync_to_thread=False)
def list_reviews(local: NodeDependency, council: FromPath[str]) -> list[ReviewAnswer]:
    """List this council's texts that another council reviews, then the parent councils' texts that this one reviews."""
    return reviews.list_reviews(local.service, local.get_council(council))


ROUTES = [list_reviews]
