"""Starts durabilityd in the domain, and with the discovery settings, of the launch that includes this file."""

from pathlib import Path

from launch import Action, LaunchContext, LaunchDescription
from launch.actions import DeclareLaunchArgument, ExecuteProcess, OpaqueFunction
from launch.substitutions import LaunchConfiguration

PROGRAM = Path(__file__).absolute().parents[3] / "lib" / "durabilityd" / "durabilityd"

# Launch arguments are shared with the including file, so their names have a prefix.
ARGUMENTS = {
    "durabilityd_config": ("--config", "Configuration file, with its rules in conf.d beside it"),
    "durabilityd_state_dir": ("--state-dir", "Folder for topics on disk"),
}


def start_daemon(context: LaunchContext) -> list[Action]:
    command = [str(PROGRAM)]
    for name, (flag, _) in ARGUMENTS.items():
        if value := LaunchConfiguration(name).perform(context):
            command.append(f"{flag}={Path(value).expanduser()}")
    return [ExecuteProcess(cmd=command, name="durabilityd", output="screen", respawn=True, respawn_delay=3.0)]


def generate_launch_description() -> LaunchDescription:
    arguments = [
        DeclareLaunchArgument(name, default_value="", description=f"{text}; empty: the installed one")
        for name, (_, text) in ARGUMENTS.items()
    ]
    return LaunchDescription([*arguments, OpaqueFunction(function=start_daemon)])
