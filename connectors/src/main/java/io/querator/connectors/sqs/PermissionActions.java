package io.querator.connectors.sqs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.client.Permission;
import io.querator.client.message.QueueInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/// `AddPermission` and `RemovePermission`, which edit the statements of the attribute `Policy`. The
/// policy is stored, but has no effect.
final class PermissionActions {
  private static final String LABEL = "Label";
  private static final String STATEMENT = "Statement";
  private static final Pattern LABEL_FORM = Pattern.compile("[A-Za-z0-9_-]{1,80}");

  private PermissionActions() {}

  /// Adding the same statement again changes nothing, so the call can be repeated.
  static void add(Session session, Parameters parameters) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_UPDATE);
    String label = parameters.required(LABEL);
    String arn = session.addresses().arn(queue.name());
    ObjectNode added = statement(label, parameters).put("Resource", arn);
    session.update(
        queue.name(),
        stored -> {
          ObjectNode policy = policy(stored);
          if (policy.isEmpty()) {
            policy.put("Version", "2012-10-17").put("Id", arn + "/SQSDefaultPolicy");
          }
          List<JsonNode> statements = statements(policy);
          if (statements.stream().noneMatch(one -> hasLabel(one, label))) {
            statements.add(added);
          } else if (!statements.contains(added)) {
            throw SqsException.invalid(LABEL, label, "Already exists.");
          }
          return withStatements(stored, policy, statements);
        });
  }

  static void remove(Session session, Parameters parameters) {
    SqsQueue queue = session.queue(parameters, Permission.QUEUE_UPDATE);
    String label = parameters.required(LABEL);
    // An attempt with an unknown outcome may already have removed the statement.
    AtomicBoolean found = new AtomicBoolean();
    session.update(
        queue.name(),
        stored -> {
          ObjectNode policy = policy(stored);
          List<JsonNode> statements = statements(policy);
          if (!statements.removeIf(one -> hasLabel(one, label)) && !found.get()) {
            throw SqsException.invalid(LABEL, label, "can't find label on existing policy.");
          }
          found.set(true);
          return withStatements(stored, policy, statements);
        });
  }

  private static ObjectNode statement(String label, Parameters parameters) {
    if (!LABEL_FORM.matcher(label).matches()) {
      throw SqsException.invalid(
          LABEL, label, "A label must have 1 to 80 letters, digits, hyphens and underscores.");
    }
    for (String action : parameters.texts("Actions")) {
      if (!action.equals("*") && !Actions.exists(action)) {
        throw SqsException.invalid(
            "ActionName", action, "It must be * or an action such as SendMessage.");
      }
    }
    ObjectNode statement = Json.object().put("Sid", label).put("Effect", "Allow");
    statement
        .putObject("Principal")
        .set("AWS", values(parameters, "AWSAccountIds", "arn:aws:iam::%s:root"));
    return statement.set("Action", values(parameters, "Actions", "SQS:%s"));
  }

  /// Formats the elements of a required list. A policy has a single value without brackets.
  private static JsonNode values(Parameters parameters, String name, String format) {
    ArrayNode values = Json.object().arrayNode();
    parameters.texts(name).forEach(text -> values.add(format.formatted(text)));
    if (values.isEmpty()) {
      throw SqsException.missing(name);
    }
    return values.size() == 1 ? values.get(0) : values;
  }

  private static boolean hasLabel(JsonNode statement, String label) {
    return statement.path("Sid").asText().equals(label);
  }

  private static ObjectNode policy(SqsQueue queue) {
    return Json.readObject(QueueAttribute.POLICY.in(queue.settings())).orElseGet(Json::object);
  }

  private static List<JsonNode> statements(ObjectNode policy) {
    JsonNode given = policy.path(STATEMENT);
    return new ArrayList<>(given.isObject() ? List.of(given) : given.valueStream().toList());
  }

  /// A policy without statements is removed.
  private static QueueInfo.Builder withStatements(
      SqsQueue queue, ObjectNode policy, List<JsonNode> statements) {
    policy.putArray(STATEMENT).addAll(statements);
    String text = statements.isEmpty() ? "" : policy.toString();
    return QueueChanges.update(
        queue, QueueAttribute.read(Map.of(QueueAttribute.POLICY.text(), text), queue.isFifo()));
  }
}
