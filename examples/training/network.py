"""A neural network with one hidden layer, which learns whether a point is inside a circle."""

import math
import random
from dataclasses import dataclass

Sample = tuple[list[float], bool]
"""The inputs x, y and a constant for the bias, and the right answer."""

HIDDEN_UNITS = 8
LEARNING_RATE = 0.1


def samples(count: int, seed: int) -> list[Sample]:
    uniform = random.Random(seed).uniform
    points = [(uniform(-1, 1), uniform(-1, 1)) for _ in range(count)]
    return [([x, y, 1.0], math.hypot(x, y) < 0.8) for x, y in points]


@dataclass
class Network:
    hidden: list[list[float]]
    output: list[float]
    epochs: int = 0

    @staticmethod
    def untrained(seed: int) -> Network:
        gauss = random.Random(seed).gauss
        hidden = [[gauss(0, 1) for _ in range(3)] for _ in range(HIDDEN_UNITS)]
        return Network(hidden, [gauss(0, 1) for _ in range(HIDDEN_UNITS)])

    def train_epoch(self, data: list[Sample]) -> None:
        """Runs stochastic gradient descent. The epoch seeds the shuffle, so a resumed run is identical."""
        for inputs, inside in random.Random(self.epochs).sample(data, len(data)):
            activations, probability = self._forward(inputs)
            change = LEARNING_RATE * (inside - probability)
            for unit, activation in enumerate(activations):
                for index, value in enumerate(inputs):
                    self.hidden[unit][index] += change * self.output[unit] * (1 - activation**2) * value
                self.output[unit] += change * activation
        self.epochs += 1

    def accuracy(self, data: list[Sample]) -> float:
        return sum((self._forward(inputs)[1] > 0.5) == inside for inputs, inside in data) / len(data)

    def _forward(self, inputs: list[float]) -> tuple[list[float], float]:
        activations = [math.tanh(dot(weights, inputs)) for weights in self.hidden]
        return activations, 1 / (1 + math.exp(-dot(self.output, activations)))


def dot(left: list[float], right: list[float]) -> float:
    return sum(a * b for a, b in zip(left, right, strict=True))
