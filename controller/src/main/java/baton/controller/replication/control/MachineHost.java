package baton.controller.replication.control;

import java.io.IOException;
import java.util.Map;

/**
 * Answers, on the leader, what machines ask and what administrators ask about them. It may block.
 */
@FunctionalInterface
public interface MachineHost {
  /**
   * Answers one request.
   *
   * @param request one that begins with {@link ControlField#OF_MACHINE} is to be proven by {@link
   *     ControlField#PROOF}; who asks any other is an administrator
   */
  Map<String, String> answer(Map<String, String> request) throws IOException;
}
