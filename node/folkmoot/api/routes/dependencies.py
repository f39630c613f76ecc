"""The running node as a dependency, which the web framework passes to every API route."""

from litestar.di import NamedDependency

from folkmoot.engine.context import NodeContext

NodeDependency = NamedDependency[NodeContext]
