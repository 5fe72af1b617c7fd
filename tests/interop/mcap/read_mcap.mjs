// Reads an MCAP file with @mcap/core, as a stream and by its index, with all checksums. Prints each
// message as "TOPIC SCHEMA JSON", decoded by the libraries that Foxglove uses.
/* eslint-env node, es2020 */
import assert from "assert";
import fs from "fs";

import idlParser from "@foxglove/omgidl-parser";
import idlSerialization from "@foxglove/omgidl-serialization";
import rosParser from "@foxglove/rosmsg";
import rosSerialization from "@foxglove/rosmsg2-serialization";
import { McapIndexedReader, McapStreamReader } from "@mcap/core";
import { decompress } from "fzstd";

const file = new Uint8Array(fs.readFileSync(process.argv[2]));
const decompressHandlers = { zstd: (bytes) => decompress(bytes) };

function streamedMessages() {
  const reader = new McapStreamReader({ decompressHandlers, validateCrcs: true });
  reader.append(file);
  const messages = [];
  for (let record = reader.nextRecord(); record; record = reader.nextRecord()) {
    if (record.type === "Message") messages.push(record);
  }
  assert(reader.done());
  return messages;
}

function decoded(schema, data) {
  const text = new TextDecoder().decode(schema.data);
  if (text === "") return { bytes: data.length };
  const reader =
    schema.encoding === "ros2msg"
      ? new rosSerialization.MessageReader(rosParser.parse(text, { ros2: true }))
      : new idlSerialization.MessageReader(schema.name, idlParser.parseIDL(text));
  try {
    return reader.readMessage(data);
  } catch (error) {
    return { undecodable: error.message };
  }
}

function plain(key, value) {
  if (typeof value === "bigint") return value.toString();
  return ArrayBuffer.isView(value) ? Array.from(value) : value;
}

async function main() {
  const readable = {
    size: async () => BigInt(file.length),
    read: async (offset, size) => file.slice(Number(offset), Number(offset + size)),
  };
  const reader = await McapIndexedReader.Initialize({ readable, decompressHandlers });
  console.log(`profile "${reader.header.profile}"`);
  const indexed = [];
  for await (const message of reader.readMessages({ validateCrcs: true })) {
    const channel = reader.channelsById.get(message.channelId);
    const schema = reader.schemasById.get(channel.schemaId);
    console.log(channel.topic, schema.name, JSON.stringify(decoded(schema, message.data), plain));
    indexed.push(message);
  }
  assert.deepStrictEqual(indexed, streamedMessages());
  assert.strictEqual(reader.statistics.messageCount, BigInt(indexed.length));
}

main().catch((error) => {
  console.error(error);
  process.exitCode = 1;
});
