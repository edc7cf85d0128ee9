package io.querator.client.internal.base;

import io.querator.client.internal.steps.StepFutures;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.lang.classfile.ClassFile;
import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

/// Finds the future that Java drops in a lambda such as `item -> http.sendAsync(…)`, whose item
/// would be completed before its work is done.
///
/// An overload for lambdas with a value would make ordinary lambdas ambiguous. So this class reads
/// the declared type of a method reference, or of the call with which a lambda ends. Only a
/// serializable lambda reveals its method. Code that cannot be inspected, as in a module that is
/// not open, is accepted.
public final class DroppedWork {
  /// Netty's methods of these names wait for their future, and then return it.
  private static final String WAITING_METHODS = "(sync|await)(Uninterruptibly)?";

  private DroppedWork() {}

  /// @throws IllegalArgumentException if the handler ends by dropping unfinished work
  public static void refuse(Serializable handler) {
    Optional<SerializedLambda> lambda = describe(handler);
    if (lambda.isEmpty()) {
      return;
    }
    ClassLoader loader = handler.getClass().getClassLoader();
    Class<?> returned = returnType(lambda.get().getImplMethodSignature(), loader);
    List<Class<?>> dropped =
        returned == void.class ? droppedAtEnd(lambda.get(), loader) : List.of(returned);
    for (Class<?> type : dropped) {
      if (StepFutures.isFuture(type) || ReturnedValues.isLazy(type)) {
        throw new IllegalArgumentException(
            "a handler in %s drops unfinished work (%s), so its item would be completed even if that work fails; finish it, for example with join(), toList() or block(), or assign it to a variable if it does not matter"
                .formatted(lambda.get().getCapturingClass().replace('/', '.'), type.getName()));
      }
    }
  }

  /// Returns what a method reference returns, or `void` if that is unknown.
  public static Class<?> returnType(Serializable reference) {
    ClassLoader loader = reference.getClass().getClassLoader();
    return describe(reference)
        .<Class<?>>map(target -> returnType(target.getImplMethodSignature(), loader))
        .orElse(void.class);
  }

  private static Class<?> returnType(String descriptor, ClassLoader loader) {
    try {
      return MethodType.fromMethodDescriptorString(descriptor, loader).returnType();
    } catch (TypeNotPresentException unknown) {
      return void.class;
    }
  }

  private static Optional<SerializedLambda> describe(Serializable code) {
    try {
      Method describe = code.getClass().getDeclaredMethod("writeReplace");
      return describe.trySetAccessible() && describe.invoke(code) instanceof SerializedLambda lambda
          ? Optional.of(lambda)
          : Optional.empty();
    } catch (ReflectiveOperationException | LinkageError notALambda) {
      return Optional.empty();
    }
  }

  /// Returns the types of the calls whose value the method discards just before it returns.
  private static List<Class<?>> droppedAtEnd(SerializedLambda lambda, ClassLoader loader) {
    return instructions(lambda, loader).stream()
        .gather(Gatherers.windowSliding(3))
        .filter(three ->
            three.size() == 3
                && three.get(1).opcode() == Opcode.POP
                && three.get(2).opcode() == Opcode.RETURN)
        .<Class<?>>map(three ->
            three.getFirst() instanceof InvokeInstruction call
                    && !call.name().stringValue().matches(WAITING_METHODS)
                ? returnType(call.type().stringValue(), loader)
                : void.class)
        .toList();
  }

  private static List<Instruction> instructions(SerializedLambda lambda, ClassLoader loader) {
    try (InputStream file = loader.getResourceAsStream(lambda.getImplClass() + ".class")) {
      return file == null
          ? List.of()
          : ClassFile.of().parse(file.readAllBytes()).methods().stream()
              .filter(method ->
                  method.methodName().equalsString(lambda.getImplMethodName())
                      && method.methodType().equalsString(lambda.getImplMethodSignature()))
              .flatMap(method -> method.code().stream())
              .flatMap(code -> code.elementStream())
              .filter(Instruction.class::isInstance)
              .map(Instruction.class::cast)
              .toList();
    } catch (IOException | IllegalArgumentException unreadable) {
      return List.of();
    }
  }
}
