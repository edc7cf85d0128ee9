package io.querator.spring;

import static java.util.Objects.requireNonNullElse;

import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/// An annotated method of a bean, which is called through the bean's proxy.
///
/// @param type the bean's own class, behind any proxy
record BeanMethod<A extends Annotation>(
    BeanFactory beans, String bean, Class<?> type, Method method, A annotation) {
  /// Finds the methods without creating their beans.
  static <A extends Annotation> List<BeanMethod<A>> findAll(
      ConfigurableListableBeanFactory beans, Class<A> annotation) {
    List<BeanMethod<A>> found = new ArrayList<>();
    MethodIntrospector.MetadataLookup<A> lookup =
        method -> AnnotatedElementUtils.findMergedAnnotation(method, annotation);
    for (String bean : beans.getBeanNamesForType(Object.class, true, false)) {
      String target = ScopedProxyUtils.getTargetBeanName(bean);
      Class<?> type =
          AutoProxyUtils.determineTargetClass(beans, beans.containsBean(target) ? target : bean);
      if (type != null
          && !ScopedProxyUtils.isScopedTarget(bean)
          && !type.getName().startsWith("org.springframework.")) {
        MethodIntrospector.selectMethods(type, lookup)
            .forEach(
                (method, given) -> found.add(new BeanMethod<>(beans, bean, type, method, given)));
      }
    }
    return found;
  }

  /// Refuses a method that would bypass its proxy, or return before its work is done.
  void checkCallable() {
    Class<?> proxy = requireNonNullElse(beans.getType(bean), type);
    int modifiers = AopUtils.selectInvocableMethod(method, proxy).getModifiers();
    Assert.isTrue(
        (modifiers & (Modifier.PRIVATE | Modifier.STATIC)) == 0,
        "a handler must not be private or static");
    Assert.isTrue(
        !Modifier.isFinal(modifiers) || ClassUtils.getUserClass(proxy) == proxy,
        "a handler must not be final if its bean has a proxy");
    Class<?> result = method.getReturnType();
    boolean asynchronous =
        AnnotatedElementUtils.hasAnnotation(method, Async.class)
            || AnnotatedElementUtils.hasAnnotation(type, Async.class)
            || KotlinDetector.isSuspendingFunction(method)
            || Future.class.isAssignableFrom(result)
            || CompletionStage.class.isAssignableFrom(result)
            || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null;
    Assert.isTrue(
        !asynchronous,
        "a job completes when its handler returns, so the handler must not be @Async, suspend, or return a future or publisher");
  }

  ResolvableType parameter(int index) {
    return ResolvableType.forMethodParameter(method, index, type);
  }

  /// Passes as many of the arguments as the method takes.
  @Nullable Object call(Object... arguments) throws Exception {
    Object proxy = beans.getBean(bean);
    Method callable = AopUtils.selectInvocableMethod(method, proxy.getClass());
    ReflectionUtils.makeAccessible(callable);
    try {
      return callable.invoke(proxy, Arrays.copyOf(arguments, method.getParameterCount()));
    } catch (InvocationTargetException e) {
      ReflectionUtils.rethrowException(e.getTargetException());
      throw e;
    }
  }

  @Override
  public String toString() {
    return ClassUtils.getQualifiedMethodName(method) + " of the bean '" + bean + "'";
  }
}
