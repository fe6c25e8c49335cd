package io.heddle.model;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Leaves a slow test out of the quick {@link Depth}. CI still runs it. Prefer a smaller quick form,
 * and keep a quick test of the same subject.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
@Tag("thorough")
public @interface Thorough {}
