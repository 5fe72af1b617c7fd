"""Reads a bag with rosbags, and prints each topic's QoS and each message."""

import sys
from pathlib import Path

from rosbags.interfaces import Connection, ConnectionExtRosbag2
from rosbags.rosbag2 import Reader
from rosbags.typesys import Stores, get_types_from_msg, get_typestore


def decoded(connection: Connection, data: bytes) -> str:
    """Uses only the definitions that the bag has."""
    if not connection.msgdef.data:
        return f"{len(data)} bytes"
    types = get_typestore(Stores.EMPTY)
    types.register(get_types_from_msg(connection.msgdef.data, connection.msgtype))
    return " ".join(repr(types.deserialize_cdr(data, connection.msgtype)).split())


def main(path: Path) -> None:
    with Reader(path) as reader:
        for connection in reader.connections:
            assert isinstance(connection.ext, ConnectionExtRosbag2)
            (qos,) = connection.ext.offered_qos_profiles
            print(connection.topic, connection.msgtype, qos.durability.name, connection.msgcount)
        for connection, _, data in reader.messages():
            print(connection.topic, decoded(connection, data))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
