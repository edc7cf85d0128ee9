package io.querator.service;

import io.querator.service.member.NodePeers;
import java.lang.reflect.Proxy;
import java.util.Map;

/// Other nodes that say what a test has them say, and else what [NoPeers] does.
public final class ScriptedPeers {
  private static final NodePeers NONE = new NoPeers();

  private ScriptedPeers() {}

  /// What is said when a method is called.
  @FunctionalInterface
  public interface Line {
    Object say(Object[] arguments) throws Exception;
  }

  /// @param script what is said, by the method's name
  public static NodePeers of(Map<String, Line> script) {
    return (NodePeers)
        Proxy.newProxyInstance(
            NodePeers.class.getClassLoader(),
            new Class<?>[] {NodePeers.class},
            (_, method, arguments) -> {
              Line line = script.get(method.getName());
              return line == null ? method.invoke(NONE, arguments) : line.say(arguments);
            });
  }
}
