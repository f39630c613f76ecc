"""The findings of `moot doctor` about the plug-ins of a running node. It does not import them itself."""

from collections.abc import Iterator

from folkmoot.engine.home.config import Config
from folkmoot.runtime.maintenance.doctor_findings import build_ok_finding, build_problem_finding
from folkmoot.views.schemas import NodeAnswer
from folkmoot.views.schemas.maintenance import Finding


def examine_plugins(config: Config, answer: NodeAnswer) -> Iterator[Finding]:
    """Yield a finding for each installed plug-in, and one for the errors in those that are in use."""
    advice = f"Update or uninstall it, and restart the node. Nothing that members wrote is lost. The details are in {config.log_path}."
    for plugin in answer.plugins:
        name = f"{plugin.package} {plugin.version}".strip()
        if plugin.problem is None:
            yield build_ok_finding("plugins", f"The plug-in {name} is loaded ({plugin.domain}).")
        else:
            message = f"The plug-in {name} is left out, because it failed to load: {plugin.problem.rstrip('.')}."
            yield build_problem_finding("plugins", message, advice)
    for fault in (fault for fault in answer.faults if fault.part == "plugins"):
        frequency = "once" if fault.count == 1 else f"{fault.count} times"
        message = (
            f"A plug-in failed {frequency}, and that step was left out. The latest error: {fault.latest.rstrip('.')}."
        )
        yield build_problem_finding("plugins", message, advice)
