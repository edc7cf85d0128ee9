package io.querator.api.admin;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.querator.access.AccessCalls.Binder;
import io.querator.access.Asking.Who;
import io.querator.access.Rights;
import io.querator.api.CallHandler;
import io.querator.api.CallHandlers;
import io.querator.api.Caller;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Selectors;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.message.APIKeyCreateRequest;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Registers the access-control operations of the `access` module as call handlers.
public record AccessHandlers(CallHandlers.Builder calls) implements Binder {
  @Override
  public <Q extends Message, A extends Message> void onRead(
      Call<Q, A> call, BiFunction<Q, Who, A> work) {
    calls.on(call, handler(work));
  }

  @Override
  public <Q extends Message, A extends Message> void onChange(
      Call<Q, A> call, BiFunction<Q, Who, A> work) {
    calls.onChange(call, handler(work));
  }

  private static <Q extends Message, A extends Message> CallHandler<Q, A> handler(
      BiFunction<Q, Who, A> work) {
    return (request, context) -> {
      String namespace = text(request, "namespace");
      if (!context.caller().enforced()) {
        // Authentication is off, so this rejects nothing. It only records that the caller would be
        // rejected if authentication were on.
        context.access().check(namespace.isEmpty() ? Limits.SYSTEM_NAMESPACE : namespace);
      }
      context.access().about(namespace, name(request));
      if (request instanceof APIKeyCreateRequest) {
        // An empty restriction would restrict nothing.
        Selectors.checkNotEmpty(
            request, context, "queues", "permissions", "namespace_scope", "expires_in");
      }
      return Refusals.translated(() -> work.apply(request, who(context)));
    };
  }

  /// Returns the name of the object that a request concerns, for the audit log.
  private static String name(Message request) {
    return Stream.of("name", "username", "roleName", "id", "userId")
        .map(field -> text(request, field))
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining(" for "));
  }

  private static String text(Message request, String name) {
    FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
    return field == null ? "" : String.valueOf(request.getField(field));
  }

  private static Who who(RequestContext context) {
    Caller caller = context.access().checkedElsewhere();
    Rights rights = caller.enforced() ? caller.rights() : Rights.UNLIMITED;
    return new Who(rights, caller.name(), caller.enforced());
  }
}
