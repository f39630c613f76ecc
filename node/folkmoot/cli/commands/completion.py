"""`moot completion`: print the script with which a shell completes `moot`."""

import click

from folkmoot.cli.terminal.formatting import print_data


@click.command("completion", short_help="Set up tab completion for moot in your shell.")
@click.argument("shell", type=click.Choice(["bash", "zsh", "fish"], case_sensitive=False))
def command(shell: str) -> None:
    """Print a script that sets up tab completion for `moot` in your shell.

    The Tab key then completes commands and options. While the node runs, it also completes titles, councils and people.

    Type the lines for your shell, then open a new terminal. For bash:

    \b
    moot completion bash > ~/.moot-completion.bash
    echo 'source ~/.moot-completion.bash' >> ~/.bashrc

    For zsh (skip the first line if Tab already completes other commands' options):

    \b
    echo 'autoload -U compinit && compinit' >> ~/.zshrc
    moot completion zsh > ~/.moot-completion.zsh
    echo 'source ~/.moot-completion.zsh' >> ~/.zshrc

    For fish:

    \b
    mkdir -p ~/.config/fish/completions
    moot completion fish > ~/.config/fish/completions/moot.fish
    """
    from folkmoot.cli.terminal.completion import SCRIPTS

    print_data(SCRIPTS[shell])
