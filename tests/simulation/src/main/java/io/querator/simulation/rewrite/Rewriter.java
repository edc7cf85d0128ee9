package io.querator.simulation.rewrite;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.AccessFlags;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.FieldTransform;
import java.lang.classfile.MethodBuilder;
import java.lang.classfile.MethodElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.Superclass;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Applies the [Rules] to one class.
final class Rewriter {
  /// No rule changes the types on the stack, so the original stack maps are copied.
  private static final ClassFile FILES = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);

  private static final ClassDesc SCHEDULER = ClassDesc.ofInternalName(Rules.KERNEL + "Scheduler");
  private static final MethodTypeDesc HASH_CODE = MethodTypeDesc.of(CD_int);
  private static final Set<String> RULES = Rules.names();

  private final String name;
  private final boolean isPreempted;
  private final Set<String> volatiles;
  private final Set<String> matched;
  private boolean changed;

  private Rewriter(ClassModel model, Set<String> matched) {
    this.matched = matched;
    name = model.thisClass().asInternalName();
    isPreempted = Rules.PREEMPTED.matcher(name).matches();
    volatiles =
        model.fields().stream()
            .filter(field -> field.flags().has(AccessFlag.VOLATILE))
            .map(field -> field.fieldName().stringValue())
            .collect(Collectors.toSet());
  }

  /// Returns the changed class, or nothing if no rule applies.
  ///
  /// @param matched gets the names of the rules that apply
  static Optional<byte[]> rewrite(byte[] original, Set<String> matched) {
    ClassModel model = FILES.parse(original);
    Rewriter rewriter = new Rewriter(model, matched);
    if (!rewriter.mayChange(model)) {
      return Optional.empty();
    }
    byte[] bytes = FILES.transformClass(model, rewriter::member);
    return rewriter.changed ? Optional.of(bytes) : Optional.empty();
  }

  /// Rules out most classes of libraries without reading their code.
  private boolean mayChange(ClassModel model) {
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof MemberRefEntry member
          && (RULES.contains(id(member)) || RULES.contains(member.owner().asInternalName()))) {
        return true;
      }
    }
    return isPreempted
        || Rules.JDK.matcher(name).matches()
        || model.methods().stream().anyMatch(method -> RULES.contains(id(method)));
  }

  private void member(ClassBuilder to, ClassElement element) {
    switch (element) {
      case AccessFlags flags when name.equals(Rules.VIRTUAL_THREAD) ->
          to.withFlags(flags.flagsMask() & ~ClassFile.ACC_FINAL);
      // With equal identity hashes, Kryo's hash table of classes would grow without end.
      case Superclass parent when name.equals("java/lang/Class") -> {
        changed = true;
        to.with(parent)
            .withMethodBody("hashCode", HASH_CODE, ClassFile.ACC_PUBLIC, Rewriter::hashOfName);
      }
      case Superclass parent when substitute(parent.superclassEntry()) instanceof ClassDesc other ->
          to.withSuperclass(other);
      case FieldModel field when applies(Rules.OPENED, name + "." + field.fieldName()) ->
          to.transformField(
              field, FieldTransform.endHandler(f -> f.withFlags(open(field.flags()))));
      case MethodModel method -> to.transformMethod(method, (m, part) -> method(method, m, part));
      default -> to.with(element);
    }
  }

  private static void hashOfName(CodeBuilder to) {
    to.aload(0)
        .invokevirtual(CD_Class, "getName", MethodTypeDesc.of(CD_String))
        .invokevirtual(CD_String, "hashCode", HASH_CODE)
        .ireturn();
  }

  private static int open(AccessFlags flags) {
    return flags.flagsMask() & ~ClassFile.ACC_PRIVATE;
  }

  private void method(MethodModel method, MethodBuilder to, MethodElement part) {
    switch (part) {
      case AccessFlags flags when applies(Rules.OPENED, id(method)) -> to.withFlags(open(flags));
      case CodeModel _ when applies(Rules.EMPTIED, id(method)) -> to.withCode(CodeBuilder::return_);
      case CodeModel _ when target(Rules.BODIES, id(method)) instanceof ClassDesc target ->
          to.withCode(body -> delegate(method, target, body));
      case CodeModel code ->
          to.withCode(body -> {
            code.forEach(element -> instruction(body, element));
            code.findAttribute(Attributes.stackMapTable())
                .ifPresent(maps -> body.with(StackMapTableAttribute.of(maps.entries())));
          });
      default -> to.with(part);
    }
  }

  private static void delegate(MethodModel method, ClassDesc target, CodeBuilder to) {
    MethodTypeDesc type = method.methodTypeSymbol();
    for (int i = 0; i < type.parameterCount(); i++) {
      to.loadLocal(TypeKind.from(type.parameterType(i)), to.parameterSlot(i));
    }
    to.invokestatic(target, method.methodName().stringValue(), type);
    to.return_(TypeKind.from(type.returnType()));
  }

  private void instruction(CodeBuilder to, CodeElement element) {
    if (isPreempted && sharesState(element)) {
      changed = true;
      to.invokestatic(SCHEDULER, "mayPreempt", MTD_void);
    }
    switch (element) {
      case NewObjectInstruction made when substitute(made.className()) instanceof ClassDesc other ->
          to.new_(other);
      case InvokeInstruction call
          when call.opcode() == Opcode.INVOKESPECIAL
              && substitute(call.owner()) instanceof ClassDesc other ->
          to.invokespecial(other, call.name().stringValue(), call.typeSymbol());
      case InvokeInstruction call when redirect(call.method()) instanceof ClassDesc target -> {
        MethodTypeDesc type = call.typeSymbol();
        if (call.opcode() != Opcode.INVOKESTATIC) {
          type = type.insertParameterTypes(0, call.owner().asSymbol());
        }
        to.invokestatic(target, call.name().stringValue(), type);
      }
      case FieldInstruction read
          when read.opcode() == Opcode.GETSTATIC
              && target(Rules.FIELDS, id(read.field())) instanceof ClassDesc target ->
          to.invokestatic(target, "get", MethodTypeDesc.of(read.typeSymbol()));
      case InvokeDynamicInstruction site -> {
        var arguments = site.invokedynamic().bootstrap().arguments().stream().map(this::reference);
        to.invokedynamic(
            site.invokedynamic().asSymbol().withArgs(arguments.toArray(ConstantDesc[]::new)));
      }
      default -> to.with(element);
    }
  }

  /// Redirects a method reference, such as `System::nanoTime`.
  private ConstantDesc reference(LoadableConstantEntry argument) {
    if (argument instanceof MethodHandleEntry entry
        && redirect(entry.reference()) instanceof ClassDesc target) {
      DirectMethodHandleDesc handle = entry.asSymbol();
      return MethodHandleDesc.ofMethod(
          DirectMethodHandleDesc.Kind.STATIC, target, handle.methodName(), handle.invocationType());
    }
    return argument.constantValue();
  }

  private boolean sharesState(CodeElement element) {
    return switch (element) {
      case MonitorInstruction monitor -> monitor.opcode() == Opcode.MONITORENTER;
      case FieldInstruction field -> volatiles.contains(field.name().stringValue());
      case InvokeInstruction call ->
          call.owner().asInternalName().startsWith("java/util/concurrent/");
      default -> false;
    };
  }

  private @Nullable ClassDesc redirect(MemberRefEntry method) {
    // The replacements may call the methods that they replace.
    return name.startsWith(Rules.KERNEL) ? null : target(Rules.CALLS, id(method));
  }

  private @Nullable ClassDesc substitute(ClassEntry type) {
    return Rules.SUBSTITUTES.containsKey(type.asInternalName())
            && !Rules.KEEPS_THREADS.matcher(name).matches()
        ? target(Rules.SUBSTITUTES, type.asInternalName())
        : null;
  }

  private @Nullable ClassDesc target(Map<String, String> rules, String key) {
    return applies(rules.keySet(), key) ? ClassDesc.ofInternalName(rules.get(key)) : null;
  }

  /// Returns whether there is such a rule, and records it as applied in that case.
  private boolean applies(Collection<String> rules, String key) {
    if (!rules.contains(key)) {
      return false;
    }
    changed = true;
    matched.add(key);
    return true;
  }

  private String id(MethodModel method) {
    return name + "." + method.methodName();
  }

  private static String id(MemberRefEntry member) {
    return member.owner().asInternalName() + "." + member.name();
  }
}
