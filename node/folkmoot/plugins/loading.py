"""Find and import the installed plug-ins. One that fails is left out, and the reason is kept for the node's status."""

import logging
import sys
from collections.abc import Callable, Mapping, MutableMapping
from functools import cache
from importlib.metadata import EntryPoint, entry_points
from pathlib import Path
from types import CodeType
from typing import Any, Final, NamedTuple, TypeVar

import jinja2

from folkmoot.plugins.interface import Plugin
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.support.white_space import collapse_spaces

_T = TypeVar("_T")
_LOG: Final = logging.getLogger("folkmoot")
_GROUP: Final = "folkmoot.plugins"
_MAX_PROBLEM_LENGTH: Final = 300


class _CompiledLoader(jinja2.BaseLoader):
    """Gives compiled templates to an environment that only lives for one request."""

    def __init__(self, templates: Mapping[str, CodeType]) -> None:
        self._templates = templates

    def load(
        self, environment: jinja2.Environment, name: str, globals: MutableMapping[str, Any] | None = None
    ) -> jinja2.Template:
        """Return the template with this name. Raises `TemplateNotFound` if there is none."""
        if name not in self._templates:
            raise jinja2.TemplateNotFound(name)
        return jinja2.Template.from_code(environment, self._templates[name], globals or {})


def _create_environment(loader: jinja2.BaseLoader | None = None) -> jinja2.Environment:
    return jinja2.Environment(
        loader=loader, autoescape=True, undefined=jinja2.StrictUndefined, trim_blocks=True, lstrip_blocks=True
    )


class LoadedPlugin(NamedTuple):
    """A plug-in that is in use.

    package, version: those under which it was installed.
    templates: its compiled templates by name. They share no names or variables with Folkmoot's.
    """

    plugin: Plugin
    package: str
    version: str
    templates: Mapping[str, CodeType]

    def render(self, template: str, values: Mapping[str, object], shared: Mapping[str, object]) -> str:
        """Render a template. shared: the variables that the macros of imported templates can use too."""
        environment = _create_environment(_CompiledLoader(self.templates))
        environment.globals.update(shared)
        return environment.get_template(template).render(values)


class FailedPlugin(NamedTuple):
    """An installed plug-in that could not be loaded. problem: the error, on one line."""

    package: str
    version: str
    problem: str


class InstalledPlugins(NamedTuple):
    """All plug-ins in this Python environment. loaded: those that are in use, by domain."""

    loaded: Mapping[str, LoadedPlugin]
    failed: tuple[FailedPlugin, ...]


@cache
def load_plugins() -> InstalledPlugins:
    """Import the plug-ins, in the order of their packages' names, and log the outcome.
    This happens once in a process.
    """
    loaded = dict[str, LoadedPlugin]()
    failed = list[FailedPlugin]()
    try:
        points = sorted(entry_points(group=_GROUP), key=lambda point: (_get_package(point), point.name))
    except (OSError, TypeError, ValueError) as error:  # Any package's damaged list of entry points causes this.
        _LOG.exception("No plug-in is loaded, because the list of installed packages cannot be read")
        return InstalledPlugins({}, (FailedPlugin("unknown", "", _describe_error(error)),))
    for point in points:
        package, version = _get_package(point)
        try:
            plugin, templates = _load_plugin(point)
            _check_domain(plugin.domain, loaded)
        except (Exception, SystemExit) as error:  # noqa: BLE001  # No plug-in may keep the node from starting.
            _LOG.exception("The plug-in %s is left out, because it could not be loaded", package)
            failed.append(FailedPlugin(package, version, _describe_error(error)))
        else:
            _LOG.info("Loaded the plug-in %s %s (%s)", package, version, plugin.domain)
            loaded[plugin.domain] = LoadedPlugin(plugin, package, version, templates)
    return InstalledPlugins(loaded, tuple(failed))


def run_isolated(
    faults: FaultCounter, plugin: Plugin, task: str, call: Callable[[], _T], *expected: type[Exception]
) -> _T | None:
    """Return the result of a call into a plug-in. If it fails, log and count the error, and return None.

    task: what the plug-in does, for the log.
    expected: exceptions that reach the caller, and are no faults.
    """
    result = None
    with faults.isolate("plugins", f"{plugin.domain}, {task}", expected):
        try:
            result = call()
        except SystemExit as error:
            raise RuntimeError("The plug-in tried to end the program.") from error
    return result


def _get_package(point: EntryPoint) -> tuple[str, str]:
    return (point.name, "") if point.dist is None else (point.dist.name or point.name, point.dist.version or "")


def _describe_error(error: BaseException) -> str:
    place = f" ({error.name}, line {error.lineno})" if isinstance(error, jinja2.TemplateSyntaxError) else ""
    return collapse_spaces(f"{type(error).__name__}: {error}{place}")[:_MAX_PROBLEM_LENGTH]


def _check_domain(domain: str, loaded: Mapping[str, LoadedPlugin]) -> None:
    if domain in loaded:
        raise ValueError(f"The package {loaded[domain].package} already uses the domain {domain}.")


def _load_plugin(point: EntryPoint) -> tuple[Plugin, dict[str, CodeType]]:
    """Import a plug-in and compile its templates. Raises whatever its code raises."""
    plugin = point.load()
    if not isinstance(plugin, Plugin):
        raise TypeError(f"The entry point {point.value} must name a folkmoot.plugin.Plugin, as in 'seeds:plugin'.")
    folder = Path(sys.modules[point.module].__file__ or "").parent / "templates"
    sources = {path.relative_to(folder).as_posix(): path.read_text("utf-8-sig") for path in folder.rglob("*.html")}
    environment = _create_environment()
    templates = {name: environment.compile(source, name, str(folder / name)) for name, source in sources.items()}
    for name, _ in plugin.declarations.pages.values():
        if name not in sources:
            raise FileNotFoundError(f"There is no template {name} in {folder}. Its name must end in .html.")
    return plugin, templates
