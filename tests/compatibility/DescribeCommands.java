import java.lang.reflect.Method;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Prints one line for each command, flag, argument and requirement of the node on the class path.
/// It uses reflection, because a released node has no public way to get its parser.
final class DescribeCommands {
  public static void main(String[] arguments) throws ReflectiveOperationException {
    Object tools = method(Class.forName("io.querator.node.Main"), "tools").invoke(null);
    describe("querator", (CommandLine) tools.getClass().getMethod("completeParser").invoke(tools));
  }

  private static Method method(Class<?> owner, String name) throws NoSuchMethodException {
    Method method = owner.getDeclaredMethod(name);
    method.setAccessible(true);
    return method;
  }

  private static void describe(String name, CommandLine command) {
    IO.println(name);
    for (OptionSpec option : command.getCommandSpec().options()) {
      for (String flag : option.names()) {
        printIf(option.arity().min() == 0, name + " " + flag);
        printIf(option.arity().max() > 0, name + " " + flag + " VALUE");
        printIf(option.isMultiValue(), name + " " + flag + " repeated");
        printIf(option.negatable(), name + " " + flag + " negated");
      }
      printIf(option.required(), name + " requires " + option.longestName());
    }
    for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
      String argument = " argument " + (parameter.index().min() + 1);
      IO.println(name + argument);
      printIf(parameter.isMultiValue(), name + argument + " repeated");
      printIf(parameter.arity().min() > 0, name + " requires" + argument);
    }
    command.getSubcommands().forEach((word, below) -> describe(name + " " + word, below));
  }

  private static void printIf(boolean condition, String line) {
    if (condition) {
      IO.println(line);
    }
  }
}
