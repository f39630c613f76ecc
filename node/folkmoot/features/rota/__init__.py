"""The rota, the plan of who does which task when: tasks, shifts and swaps."""
