package baton.importer.write;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Properties of generated records by their names, as errors of encoding tell them. Each such class
 * has {@code DEFAULT}, {@code toBuilder()}, and for each property a method of its name, in the
 * builder as well.
 */
@SuppressWarnings("ReferenceEquality") // an unchanged value is returned as it is
final class Properties {
  private Properties() {}

  /**
   * The same record, where each part of that layout has the property at its default.
   *
   * @return empty if it is so already
   */
  @SuppressWarnings("unchecked") // it is of the record's own class
  static <R> Optional<R> reset(R record, String layout, String property) {
    try {
      Object reset = resetIn(record, layout, property);
      return reset == record ? Optional.empty() : Optional.of((R) reset);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the value itself if there is nothing to reset. */
  private static Object resetIn(Object value, String layout, String property)
      throws ReflectiveOperationException {
    if (value instanceof List<?> items) {
      List<Object> all = new ArrayList<>();
      boolean same = true;
      for (Object item : items) {
        all.add(resetIn(item, layout, property));
        same &= all.getLast() == item;
      }
      return same ? value : all;
    }
    if (value == null || !isRecord(value.getClass())) {
      return value;
    }
    Class<?> type = value.getClass();
    Object changed = value;
    if (type.getSimpleName().equals(layout)) {
      Object usual = type.getMethod(property).invoke(type.getField("DEFAULT").get(null));
      return Objects.equals(usual, type.getMethod(property).invoke(value))
          ? value
          : with(value, property, usual);
    }
    for (Method setter : type.getMethod("toBuilder").getReturnType().getMethods()) {
      if (setter.getParameterCount() == 1 && setter.getReturnType() == setter.getDeclaringClass()) {
        Object part = type.getMethod(setter.getName()).invoke(value);
        Object reset = resetIn(part, layout, property);
        changed = reset == part ? changed : with(changed, setter.getName(), reset);
      }
    }
    return changed;
  }

  private static boolean isRecord(Class<?> type) {
    try {
      return type.getField("DEFAULT").getType() == type;
    } catch (NoSuchFieldException e) {
      return false;
    }
  }

  private static Object with(Object record, String property, Object value)
      throws ReflectiveOperationException {
    Object builder = record.getClass().getMethod("toBuilder").invoke(record);
    for (Method setter : builder.getClass().getMethods()) {
      if (setter.getName().equals(property) && setter.getParameterCount() == 1) {
        setter.invoke(builder, value);
      }
    }
    return builder.getClass().getMethod("build").invoke(builder);
  }
}
