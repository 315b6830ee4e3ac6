package baton.controller.web.metrics;

import java.util.function.ToLongFunction;

/** A row in a family's table: a name, and how to read its value from a subject. */
record Gauge<T>(String name, ToLongFunction<T> value) {}
