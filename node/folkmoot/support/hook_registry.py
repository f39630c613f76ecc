"""The kinds of hooks through which features add to the core, and the search for the features that implement them.

Each layer declares its own hooks, as in `node/folkmoot/web/hooks.py`. The core calls a hook, and a feature implements
it:

    items = hooks.list_shared_items.collect(visit.service.faults, visit)

    @hooks.list_shared_items.implement
    def list_shared_items(visit: Visit) -> Iterator[SharedItem]: ...

    ROUTES = hooks.page_routes.provide([show_rota])

A hook whose result can be None returns that for what does not belong to the feature.

A hook belongs to a *part*: the modules of the features that are called `PART.py` or `SOMETHING_PART.py`. These are
imported when the hook is first used, so a command never loads pages.
"""

import sys
from collections.abc import Callable, Iterable, Mapping
from functools import cache, cached_property
from importlib import import_module
from inspect import signature
from itertools import islice
from pathlib import Path
from types import FunctionType, ModuleType
from typing import TYPE_CHECKING, Any, Final, Generic, ParamSpec, TypeVar

from folkmoot.support.own_files import list_own_files

if TYPE_CHECKING:
    from folkmoot.support.isolated_tasks import FaultCounter

_P = ParamSpec("_P")
_T = TypeVar("_T")

_FEATURES_DIR: Final = Path(__file__).parents[1] / "features"
_DECLARED: Final = list["_Hook[Any]"]()


class HookError(Exception):
    """A feature's module does not fit the declaration of a hook. Raised when the module is loaded."""


@cache
def find_feature_packages() -> Mapping[str, Path]:
    """Map the package name of each feature to its folder, in the order in which hooks call them."""
    folders = (file.parent for file in list_own_files(_FEATURES_DIR, "*/__init__.py"))
    return {f"folkmoot.features.{folder.name}": folder for folder in folders}


def feature_files(pattern: str) -> list[Path]:
    """List the files in the features' folders whose names match a pattern, sorted."""
    return [file for folder in find_feature_packages().values() for file in list_own_files(folder, pattern)]


@cache
def feature_modules(part: str) -> tuple[ModuleType, ...]:
    """Import and return every feature's modules of one part, such as `pages`.

    Raises `HookError` if one of them defines something under the name of a hook without registering it.
    """
    modules = tuple(
        import_module(f"{package}.{file.stem}")
        for package, folder in find_feature_packages().items()
        for file in list_own_files(folder, f"*{part}.py")
        if _is_of_part(file.stem, part)
    )
    for hook in (hook for hook in _DECLARED if hook.part == part):
        for module in modules:
            hook.check_registered(module)
    return modules


def _is_of_part(module: str, part: str) -> bool:
    return f"_{module.rpartition('.')[2]}".endswith(f"_{part}")


class _Hook(Generic[_T]):
    """What the features have registered for one hook: at most one function or value from each module."""

    def __init__(self, part: str, name: str) -> None:
        self.part = part
        self.name = name
        self._registered: dict[str, _T] = {}
        _DECLARED.append(self)

    @cached_property
    def by_module(self) -> Mapping[str, _T]:
        """The name of each module that implements the hook -> its function or value, in the order of the features."""
        modules = feature_modules(self.part)
        for module in modules:  # They may have been loaded before this hook was declared.
            self.check_registered(module)
        names = [module.__name__ for module in modules]
        return {name: self._registered[name] for name in names if name in self._registered}

    def check_registered(self, module: ModuleType) -> None:
        """Raise `HookError` if a module defines this hook's name, but has not registered it."""
        value = getattr(module, self.name, None)
        is_imported = isinstance(value, FunctionType) and value.__module__ != module.__name__
        if value is not None and not is_imported and module.__name__ not in self._registered:
            raise HookError(f"{module.__name__} defines {self.name}, but does not register it with its hook.")

    def _register(self, module: str, value: _T) -> None:
        if not _is_of_part(module, self.part):
            raise HookError(f"{self.name} belongs in {self.part}.py or NAME_{self.part}.py, not in {module}.")
        if module in self._registered:
            raise HookError(f"{module} registers {self.name} twice.")
        self._registered[module] = value


class ValueHook(_Hook[_T]):
    """A hook for which features provide a value, such as their routes.

    name: the name of the constant under which a module keeps the value.
    """

    def provide(self, value: _T) -> _T:
        """Register a value of the calling module, and return it."""
        self._register(sys._getframe(1).f_globals["__name__"], value)
        return value

    @property
    def values(self) -> Iterable[_T]:
        """The values of all features."""
        return self.by_module.values()


class FunctionHook(_Hook[Callable[_P, _T]]):
    """A hook that features implement with a function. Its caller runs the `functions` itself.

    declaration: a function without code, which gives the name, the types and the docstring.
    expected: exception types that reach the caller and are no faults, since they carry a message for the reader.
    """

    def __init__(self, part: str, declaration: Callable[_P, _T], expected: tuple[type[Exception], ...] = ()) -> None:
        super().__init__(part, declaration.__name__)
        self.__doc__ = declaration.__doc__
        self._arguments = declaration.__code__.co_varnames[: declaration.__code__.co_argcount]
        self._expected = expected

    def implement(self, function: Callable[_P, _T]) -> Callable[_P, _T]:
        """Decorator: register a feature's function. Raises `HookError` if it cannot take the hook's arguments."""
        try:
            signature(function).bind(*self._arguments)
        except TypeError as error:
            arguments = ", ".join(self._arguments)
            raise HookError(f"{self.name} in {function.__module__} has to take these: {arguments}.") from error
        self._register(function.__module__, function)
        return function

    @property
    def functions(self) -> Iterable[Callable[_P, _T]]:
        """The functions of all features."""
        return self.by_module.values()


class ListHook(FunctionHook[_P, Iterable[_T]]):
    """A hook to which every feature can add results. One that fails is left out; its fault is logged and counted."""

    def collect(self, faults: "FaultCounter", /, *args: _P.args, **kwargs: _P.kwargs) -> list[_T]:
        """Call the hook in every feature, and return all results in one list."""
        return self.collect_first(faults, None, *args, **kwargs)

    def collect_first(
        self, faults: "FaultCounter", most: int | None, /, *args: _P.args, **kwargs: _P.kwargs
    ) -> list[_T]:
        """Like `collect`, with at most `most` results from each feature. None means all."""
        results = list[_T]()
        for module, function in self.by_module.items():
            with faults.isolate("features", f"{self.name} of {module}", self._expected):
                results.extend(islice(function(*args, **kwargs), most))
        return results


class FindHook(FunctionHook[_P, _T | None]):
    """A hook that one feature answers, while the others return None.

    One that fails is skipped; its fault is logged and counted.
    """

    def find(self, faults: "FaultCounter", /, *args: _P.args, **kwargs: _P.kwargs) -> _T | None:
        """Return the first result that is not None, if there is one."""
        for module, function in self.by_module.items():
            with faults.isolate("features", f"{self.name} of {module}", self._expected):
                if (result := function(*args, **kwargs)) is not None:
                    return result
        return None


class StateHook(FunctionHook[_P, _T | None]):
    """A question about a council's state that one feature answers, while the others return None.

    Faults reach the caller: a missing answer could show a text that was hidden or withdrawn.
    """

    def ask(self, *args: _P.args, **kwargs: _P.kwargs) -> _T | None:
        """Return the first result that is not None, if there is one."""
        for function in self.by_module.values():
            if (result := function(*args, **kwargs)) is not None:
                return result
        return None


def function_hook(part: str) -> Callable[[Callable[_P, _T]], FunctionHook[_P, _T]]:
    """Return a decorator that declares a `FunctionHook`."""
    return lambda declaration: FunctionHook(part, declaration)


def list_hook(part: str) -> Callable[[Callable[_P, Iterable[_T]]], ListHook[_P, _T]]:
    """Return a decorator that declares a `ListHook`."""
    return lambda declaration: ListHook(part, declaration)


def find_hook(part: str, *expected: type[Exception]) -> Callable[[Callable[_P, _T | None]], FindHook[_P, _T]]:
    """Return a decorator that declares a `FindHook`."""
    return lambda declaration: FindHook(part, declaration, expected)


def state_hook(part: str) -> Callable[[Callable[_P, _T | None]], StateHook[_P, _T]]:
    """Return a decorator that declares a `StateHook`."""
    return lambda declaration: StateHook(part, declaration)
