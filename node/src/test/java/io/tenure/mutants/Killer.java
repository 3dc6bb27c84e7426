package io.tenure.mutants;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectIteration;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.DiscoverySelector;

/**
 * The test that must fail with a mutant.
 *
 * @param constant the case to run of a test that has one for each constant of an enum; null to run the whole test
 * @param invariant the simulator's invariant that must be violated; null if any failure counts
 */
record Killer(String testClass, String method, String constant, String invariant) {
    private static final Pattern TEST = Pattern.compile("(\\w+)#(\\w+)(?:\\[(\\w+)])?");
    private static final Pattern SCRIPT = Pattern.compile("Script\\.(\\w+) (\\w+)");

    static Killer parse(String text) {
        Matcher test = TEST.matcher(text);
        if (test.matches()) {
            return new Killer(test.group(1), test.group(2), test.group(3), null);
        }
        Matcher script = SCRIPT.matcher(text);
        if (script.matches()) {
            return new Killer("ScriptTest", "violatesNoInvariant", script.group(1), script.group(2));
        }
        throw new IllegalArgumentException(
                "expected Class#method, Class#method[CONSTANT] or \"Script.NAME Invariant\", but found: " + text);
    }

    /**
     * Throws an {@link IllegalArgumentException} if the test does not exist. It reads the source, because the tests of
     * the other modules are not on the class path of the node's build.
     */
    void checkExists(Checkout checkout) {
        String declaration = "@(Test|ParameterizedTest)\\b[^;]*?\\bvoid " + method + "\\(";
        if (!Pattern.compile(declaration)
                .matcher(checkout.testSource(testClass))
                .find()) {
            throw new IllegalArgumentException(testClass + " has no JUnit test " + method);
        }
        if (constant != null) {
            select(checkout, Killer.class.getClassLoader());
        }
    }

    /**
     * Selects the test among the classes of a loader. Throws an {@link IllegalArgumentException} if it does not exist.
     */
    DiscoverySelector select(Checkout checkout, ClassLoader loader) {
        Class<?> type = ReflectionSupport.tryToLoadClass(checkout.testClass(testClass), loader)
                .getOrThrow(e -> new IllegalArgumentException(testClass + " is not on the class path", e));
        Method test = Arrays.stream(type.getDeclaredMethods())
                .filter(each -> each.getName().equals(method))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(testClass + " has no JUnit test " + method));
        return constant == null ? selectMethod(type, test) : selectIteration(selectMethod(type, test), ordinal(test));
    }

    private int ordinal(Method test) {
        Object[] constants = test.getParameterCount() == 0 ? null : test.getParameterTypes()[0].getEnumConstants();
        List<String> names = constants == null
                ? List.of()
                : Arrays.stream(constants).map(each -> ((Enum<?>) each).name()).toList();
        if (!names.contains(constant)) {
            throw new IllegalArgumentException(testClass + "#" + method + " has no case " + constant);
        }
        return names.indexOf(constant);
    }

    /**
     * Whether this failure of the test shows the bug. A class that fails to link shows only that the mutant is broken.
     */
    boolean accepts(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof LinkageError || cause instanceof VirtualMachineError) {
                return false;
            }
        }
        return invariant == null || failure.toString().contains("VIOLATED " + invariant + ":");
    }

    @Override
    public String toString() {
        if (invariant != null) {
            return "Script." + constant + " " + invariant;
        }
        return testClass + "#" + method + (constant == null ? "" : "[" + constant + "]");
    }
}
