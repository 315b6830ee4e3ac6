package baton.controller.growth;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Loads Baton's classes once more, such that each of their methods tells {@link Calls} when it is
 * called. Whoever looks at a record calls a method of the record or of its key, in whatever table
 * or list it stands. So the calls tell how many records an event looks at, and are the same on a
 * busy machine.
 */
final class CountingLoader extends ClassLoader {
  private static final String COUNTED = "baton.";

  /** Those through which the two kinds of classes know each other. */
  private static final Set<String> SHARED = Set.of(Calls.class.getName(), Event.class.getName());

  CountingLoader() {
    super(CountingLoader.class.getClassLoader());
  }

  /** A static method of a test, in a new copy of its class whose calls are counted. */
  static Method countedMethod(Class<?> test, String name, Class<?>... parameters)
      throws ReflectiveOperationException {
    Method method =
        new CountingLoader().loadClass(test.getName()).getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(COUNTED) || SHARED.contains(name)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? define(name) : loaded;
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (file == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] counting = counting(new ClassReader(file));
      return defineClass(name, counting, 0, counting.length);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static byte[] counting(ClassReader read) {
    ClassWriter written = new ClassWriter(read, 0);
    read.accept(
        new ClassVisitor(Opcodes.ASM9, written) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return new MethodVisitor(
                Opcodes.ASM9, super.visitMethod(access, name, descriptor, signature, exceptions)) {
              @Override
              public void visitCode() {
                super.visitCode();
                super.visitMethodInsn(
                    Opcodes.INVOKESTATIC, Type.getInternalName(Calls.class), "one", "()V", false);
              }
            };
          }
        },
        0);
    return written.toByteArray();
  }
}
