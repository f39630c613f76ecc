"""`moot completion`: print the script with which a shell completes `moot`."""

import click


@click.command("completion", short_help="Set up tab completion for moot in your shell.")
@click.argument("shell", type=click.Choice(["bash", "zsh", "fish"], case_sensitive=False))
@click.pass_context
def command(ctx: click.Context, shell: str) -> None:
    """Print a script that sets up tab completion for `moot` in your shell.

    To install the script, type the line for your shell:

    \b
    bash:  moot completion bash > ~/.local/share/bash-completion/completions/moot
    zsh:   moot completion zsh > ~/.zfunc/_moot
    fish:  moot completion fish > ~/.config/fish/completions/moot.fish

    For zsh, the folder ~/.zfunc has to be in your $fpath.
    """
    from click.shell_completion import get_completion_class

    completion = get_completion_class(shell)
    assert completion is not None, "click knows these three shells"
    click.echo(completion(ctx.find_root().command, {}, "moot", "_MOOT_COMPLETE").source())
