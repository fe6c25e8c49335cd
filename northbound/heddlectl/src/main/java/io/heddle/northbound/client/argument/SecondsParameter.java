package io.heddle.northbound.client.argument;

import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a number of seconds on the command line. */
public final class SecondsParameter implements ITypeConverter<Duration> {
  /** Longer durations, which mean "forever", exceed what Java's clock can count. */
  private static final long MOST = 1_000_000_000;

  public SecondsParameter() {}

  @Override
  public Duration convert(String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw new TypeConversionException("\"" + text + "\" is not a number of seconds, such as 60");
    }
    return Duration.ofSeconds(Math.min(MOST, Long.parseLong(text)));
  }
}
