package io.querator.cli.shell;

import io.querator.cli.text.UsageException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Says what is wrong with arguments that cannot be parsed.
public final class WrongArguments {
  /// Java substitutes this character for bytes that are invalid in the locale's encoding.
  private static final char REPLACEMENT = 0xFFFD;

  private WrongArguments() {}

  /// Rejects an argument that could not be decoded, so that garbled text is never stored.
  public static Optional<CommandFailure> unreadable(List<String> arguments) {
    return arguments.stream()
        .filter(argument -> argument.indexOf(REPLACEMENT) >= 0)
        .findFirst()
        .map(argument ->
            new CommandFailure(
                ExitStatus.USAGE,
                "'"
                    + argument
                    + "' is not text in the encoding of the locale; for UTF-8 set LC_ALL=C.UTF-8"));
  }

  public static CommandFailure failure(ParameterException wrong) {
    return new CommandFailure(
        ExitStatus.USAGE,
        problem(wrong)
            + "; see "
            + wrong.getCommandLine().getCommandSpec().qualifiedName()
            + " --help");
  }

  static String problem(ParameterException wrong) {
    String message = String.valueOf(wrong.getMessage());
    if (wrong instanceof UnmatchedArgumentException unknown && !unknown.getUnmatched().isEmpty()) {
      return unknown.isUnknownOption()
          ? "there is no option '" + unknown.getUnmatched().getFirst().split("=", 2)[0] + "'"
          : "there is no '" + String.join(" ", unknown.getUnmatched()) + "'";
    }
    if (wrong instanceof MissingParameterException missing) {
      return missing.getMissing().getFirst() instanceof OptionSpec option
          ? option.longestName() + " needs a value"
          : missing.getMissing().getFirst().paramLabel() + " is missing";
    }
    if (wrong.getArgSpec() instanceof OptionSpec option) {
      if (option.longestName().equals("--header")) {
        // without the value, which may be a secret
        return "--header must be NAME=VALUE";
      }
      if (option.arity().max() == 0 && wrong.getValue() != null) {
        return option.longestName() + " takes no value";
      }
      if (option.type().isEnum()) {
        return option.longestName()
            + " must be one of "
            + String.join(", ", option.completionCandidates())
            + ", not '"
            + wrong.getValue()
            + "'";
      }
      if (wrong.getCause() instanceof UsageException reason) {
        return option.longestName() + ": " + reason.getMessage();
      }
    }
    return Character.toLowerCase(message.charAt(0)) + message.substring(1);
  }
}
