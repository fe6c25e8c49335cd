package io.heddle.northbound.resource;

import com.google.protobuf.Message;

/** A row with its UUID. */
record Stored<T extends Message>(String uuid, T row) {}
