package io.heddle.northbound.raft.simulation;

import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;

/**
 * Replaces {@link java.io.RandomAccessFile}. Like that class in Java 17, it writes a number byte by
 * byte.
 */
public final class SimulatedFile extends DataInputStream {
  private final Disk.Content content;
  private final SimulatedChannel channel;

  public SimulatedFile(File file, String mode) throws IOException {
    super(InputStream.nullInputStream());
    this.content = Disk.current().open(file.toPath(), true);
    this.channel = new SimulatedChannel(content);
    this.in = Channels.newInputStream(channel);
  }

  public FileChannel getChannel() {
    return channel;
  }

  public SimulatedFile getFD() {
    return this;
  }

  public void sync() throws IOException {
    channel.force(true);
  }

  public long getFilePointer() {
    return channel.position();
  }

  public void seek(long position) {
    channel.position(position);
  }

  public long length() {
    return content.size();
  }

  public void setLength(long size) {
    content.resize((int) size);
  }

  public void write(byte[] bytes, int offset, int length) throws IOException {
    Channels.newOutputStream(channel).write(bytes, offset, length);
  }

  public void writeByte(int value) throws IOException {
    writeNumber(value, Byte.SIZE);
  }

  public void writeShort(int value) throws IOException {
    writeNumber(value, Short.SIZE);
  }

  public void writeInt(int value) throws IOException {
    writeNumber(value, Integer.SIZE);
  }

  public void writeLong(long value) throws IOException {
    writeNumber(value, Long.SIZE);
  }

  private void writeNumber(long value, int bits) throws IOException {
    for (int shift = bits - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      write(new byte[] {(byte) (value >>> shift)}, 0, 1);
    }
  }
}
