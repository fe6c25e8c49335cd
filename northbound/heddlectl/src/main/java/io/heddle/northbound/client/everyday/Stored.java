package io.heddle.northbound.client.everyday;

import com.google.protobuf.Message;

/** A row with its UUID. */
record Stored<T extends Message>(String uuid, T row) {}
