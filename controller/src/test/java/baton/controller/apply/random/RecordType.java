package baton.controller.apply.random;

import baton.controller.model.Format;
import baton.protocol.buffer.WireException;
import baton.protocol.buffer.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A class that is generated from a schema, as reflection sees it: its properties and their room.
 */
final class RecordType {
  private static final Map<Class<?>, RecordType> KNOWN = new ConcurrentHashMap<>();
  private static final long[] WIDTHS = {Long.MAX_VALUE, 0xffffffffL, 0xffff, 0xff};

  /**
   * A property.
   *
   * @param max the largest number that its layout has room for; 0 for what is no number
   * @param given whether it has a value by default, so that nobody leaves it out
   */
  record Property(String name, Type type, long max, boolean given, Method setter) {
    boolean isSigned() {
      return max == Long.MAX_VALUE;
    }
  }

  private final Object plain;
  private final Method toBuilder;
  private final Method build;
  private final List<Property> properties;

  private RecordType(Class<?> type) {
    try {
      plain = type.getField("DEFAULT").get(null);
      toBuilder = type.getMethod("toBuilder");
      Class<?> builder = toBuilder.getReturnType();
      build = builder.getMethod("build");
      properties = new ArrayList<>();
      for (Method method : builder.getMethods()) {
        if (method.getReturnType() == builder && method.getParameterCount() == 1) {
          Type taken = method.getGenericParameterTypes()[0];
          boolean given = type.getMethod(method.getName()).invoke(plain) != null;
          properties.add(new Property(method.getName(), taken, room(type, method), given, method));
        }
      }
      properties.sort(Comparator.comparing(Property::name));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(type + " is not generated from a schema", e);
    }
  }

  static boolean isOne(Class<?> type) {
    return type.getName().startsWith("baton.controller.")
        && !type.isEnum()
        && List.of(type.getMethods()).stream()
            .anyMatch(method -> method.getName().equals("toBuilder"));
  }

  static RecordType of(Class<?> type) {
    return KNOWN.computeIfAbsent(type, RecordType::new);
  }

  /** All properties at their defaults. */
  Object plain() {
    return plain;
  }

  List<Property> properties() {
    return properties;
  }

  Object get(Object value, Property property) {
    try {
      return value.getClass().getMethod(property.name()).invoke(value);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(value.getClass() + " has no " + property.name(), e);
    }
  }

  /** A copy with some properties replaced. */
  Object with(Object value, Map<Property, Object> changes) {
    try {
      Object builder = toBuilder.invoke(value);
      for (Map.Entry<Property, Object> change : changes.entrySet()) {
        change.getKey().setter().invoke(builder, change.getValue());
      }
      return build.invoke(builder);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(value.getClass() + " with " + changes, e);
    }
  }

  /** The layouts know how wide a number is; the values do not. */
  private long room(Class<?> type, Method setter) throws ReflectiveOperationException {
    Class<?> taken = setter.getParameterTypes()[0];
    if (taken != long.class && taken != int.class) {
      return 0;
    }
    Method encode =
        Class.forName("baton.controller.journal.wire." + type.getSimpleName() + "Codec")
            .getMethod("encode", type, WireWriter.class, Format.class);
    ByteBuf buffer = Unpooled.buffer();
    try {
      for (long max : WIDTHS) {
        if (taken == int.class && max > Integer.MAX_VALUE) {
          continue;
        }
        Object builder = toBuilder.invoke(plain);
        setter.invoke(builder, taken == int.class ? (Object) (int) max : (Object) max);
        if (fits(encode, build.invoke(builder), buffer, setter.getName())) {
          return max;
        }
      }
    } finally {
      buffer.release();
    }
    return 1;
  }

  private static boolean fits(Method encode, Object value, ByteBuf buffer, String property)
      throws ReflectiveOperationException {
    try {
      encode.invoke(null, value, new WireWriter(buffer.clear()), Format.newest());
      return true;
    } catch (InvocationTargetException e) {
      return !(e.getCause() instanceof WireException failure) || !failure.field().equals(property);
    }
  }
}
