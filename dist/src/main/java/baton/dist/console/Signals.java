package baton.dist.console;

import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;

/**
 * Unix signals. The JDK has them in {@code sun.misc} only, which every JDK from 9 on exports and
 * javac warns of; so it is reached by name.
 */
public final class Signals {
  /** The real-time signal that the launcher chooses. */
  private static final String SUSPEND_SIGNAL = "50";

  private Signals() {}

  /**
   * Handles SIGUSR2, if it is free. HotSpot suspends threads with that signal unless the launcher
   * gives it another, and replacing its handler could crash the process.
   */
  public static void onUsr2(Runnable action) {
    if (SUSPEND_SIGNAL.equals(System.getenv("_JAVA_SR_SIGNUM"))) {
      on("USR2", action);
    }
  }

  /** Runs something at each arrival of a signal, on a thread of the JVM's. */
  public static void on(String signal, Runnable action) {
    try {
      Class<?> signalType = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      Constructor<?> constructor = signalType.getConstructor(String.class);
      Object handler =
          Proxy.newProxyInstance(
              Signals.class.getClassLoader(),
              new Class<?>[] {handlerType},
              (proxy, method, arguments) -> {
                if (method.getName().equals("handle")) {
                  action.run();
                }
                return null;
              });
      signalType
          .getMethod("handle", signalType, handlerType)
          .invoke(null, constructor.newInstance(signal), handler);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("signal " + signal + " cannot be handled", e);
    }
  }
}
